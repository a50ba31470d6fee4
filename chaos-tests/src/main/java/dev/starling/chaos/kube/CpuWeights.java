package dev.starling.chaos.kube;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Priority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;

/**
 * The CPU weights of a lab's nodes. Real nodes have cores of their own. Here all nodes together
 * weigh as much as one kubectl, so a burst of work anywhere can stall a speaker beyond its timeout.
 */
final class CpuWeights {
  private static final Path UNIFIED = Path.of("/sys/fs/cgroup");

  /** Of all nodes, as a multiple of a session such as the API server's. */
  private static final int NODES = 6;

  /** Of a node's Pods, as a multiple of its kubelet's or containerd's. */
  private static final int PODS = 32;

  private CpuWeights() {}

  /** Returns the cgroup that holds those of the nodes, relative to the root of a hierarchy. */
  static String cgroupOf(ControlPlane plane) {
    return "starling-" + plane.folder().path().getFileName();
  }

  /** Lets the nodes of a raised lab keep up with its other programs. */
  static void followPriority(ControlPlane plane) {
    if (Priority.weight() > 1) {
      // The node's script makes the cgroup.
      Patience.within(Duration.ofSeconds(5), () -> Files.exists(weightFile(cgroupOf(plane))));
      set(cgroupOf(plane), NODES * Priority.weight());
    }
  }

  /** Lets the Pods run before the rest of the lab. A node that boots again loses its setting. */
  static void favourPods(ControlPlane plane, Collection<String> nodes) {
    String all = cgroupOf(plane);
    set(all, NODES * Priority.weight());
    nodes.forEach(node -> set(all + "/" + node + "/kubepods", PODS));
  }

  private static Path weightFile(String cgroup) {
    boolean unified = Files.exists(UNIFIED.resolve("cgroup.controllers"));
    return UNIFIED.resolve(unified ? cgroup + "/cpu.weight" : "cpu/" + cgroup + "/cpu.shares");
  }

  private static void set(String cgroup, int multiple) {
    Path file = weightFile(cgroup);
    if (!Files.isWritable(file)) {
      System.out.println("cannot write " + file + ": other work may starve the speakers");
      return;
    }
    try {
      Files.writeString(
          file, Integer.toString(multiple * (file.endsWith("cpu.weight") ? 100 : 1024)));
    } catch (IOException e) {
      throw new LabException("cannot write " + file, e);
    }
  }
}
