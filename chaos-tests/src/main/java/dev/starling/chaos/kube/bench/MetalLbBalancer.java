package dev.starling.chaos.kube.bench;

import dev.starling.chaos.kube.MetalLbController;
import dev.starling.chaos.kube.Server;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.nodes.SpeakerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** MetalLB's controller and speakers, with the flags of its manifest but without the webhook. */
final class MetalLbBalancer implements LoadBalancer {
  private static final String NAMESPACE = "metallb-system";

  @Override
  public String name() {
    return "MetalLB";
  }

  @Override
  public List<Long> start(Testbed bed, boolean assign) throws IOException {
    bed.populate(NAMESPACE, "{app: metallb, component: speaker}");
    Path keys = bed.plane.newFolder("key");
    Files.writeString(keys.resolve("secretkey"), SpeakerFiles.newKey());
    List<Server> programs = new ArrayList<>();
    for (String node : Testbed.PLAN.nodes()) {
      List<String> flags =
          List.of(
              "--node-name=" + node,
              "--pod-name=speaker-" + node,
              "--ml-bindaddr=" + Plan.ipv4Of(node),
              "--ml-labels=app=metallb,component=speaker",
              "--ml-secret-key-path=" + keys);
      programs.add(launch(bed, "speaker", bed.network.node(node), flags));
    }
    for (Server speaker : programs) {
      Patience.await(
          speaker.name() + " has met the others",
          Duration.ofMinutes(2),
          () -> hasMetAll(speaker),
          speaker::lastLines);
    }
    if (assign) {
      List<String> flags = new ArrayList<>(List.of("--deployment=controller"));
      flags.addAll(MetalLbController.prepare(bed.plane.kubectl(), NAMESPACE));
      programs.add(launch(bed, "controller", bed.control, flags));
    }
    return programs.stream().map(Server::processId).toList();
  }

  @Override
  public boolean assignsInSpeakers() {
    return false;
  }

  private static Server launch(Testbed bed, String role, Namespace machine, List<String> flags) {
    List<String> words = new ArrayList<>();
    words.add(bed.plane.setup().tools().path("metallb-" + role));
    words.add("--kubeconfig=" + bed.plane.kubeconfig(NAMESPACE, role));
    words.addAll(List.of("--namespace=" + NAMESPACE, "--port=9120", "--log-level=info"));
    words.addAll(flags);
    Server program = bed.plane.program(role + "-" + machine.name(), machine, words);
    program.start();
    return program;
  }

  private static boolean hasMetAll(Server speaker) {
    speaker.checkAlive();
    try {
      List<String> joins =
          Files.readAllLines(speaker.log()).stream().filter(it -> it.contains("NodeJoin")).toList();
      return Testbed.PLAN.nodes().stream()
          .allMatch(node -> joins.stream().anyMatch(it -> it.contains('"' + node + '"')));
    } catch (IOException e) {
      throw new LabException("cannot read " + speaker.log(), e);
    }
  }
}
