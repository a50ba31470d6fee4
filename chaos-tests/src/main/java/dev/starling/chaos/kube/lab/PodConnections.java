package dev.starling.chaos.kube.lab;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.observe.TcpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Open connections through a cluster IP, between the Pods of the nodes that stay alive. */
final class PodConnections implements AutoCloseable {
  private static final int ATTEMPTS = 30;
  private static final int LIMIT_MILLIS = 1_000;

  private final List<Socket> all = new ArrayList<>();
  private final List<Socket> watched = new ArrayList<>();

  PodConnections(KubeLab lab, List<String> living) {
    String ip =
        lab.kubectl()
            .run(
                "get",
                "service",
                Workload.LOCAL,
                "--ignore-not-found",
                "-o=jsonpath={.spec.clusterIP}");
    if (ip.isEmpty()) {
      // The layout with an ingress has no Service that keeps connections open.
      return;
    }
    var service = new InetSocketAddress(ip, Echo.GREETING_PORT);
    for (String node : living) {
      Namespace pod = podOn(node);
      for (int i = 0; i < ATTEMPTS; i++) {
        var socket = new Socket();
        all.add(socket);
        if (living.contains(pod.call(() -> connect(socket, service)))) {
          watched.add(socket);
        }
      }
    }
  }

  private static Namespace podOn(String node) {
    String words = Echo.class.getName() + " " + node;
    return ProcessHandle.current()
        .descendants()
        .filter(it -> it.info().commandLine().orElse("").endsWith(words))
        .map(it -> Namespace.ofProcess(it.pid()))
        .findFirst()
        .orElseThrow(() -> new LabException(node + " runs no Pod of the workload"));
  }

  /** Returns the node of the Pod that answers. */
  private static String connect(Socket socket, InetSocketAddress service) {
    try {
      socket.connect(service, LIMIT_MILLIS);
      socket.setSoTimeout(LIMIT_MILLIS);
      return TcpServer.exchange(socket).getFirst();
    } catch (IOException _) {
      // Without hairpin mode, a Pod cannot reach itself.
      return "";
    }
  }

  /** Tries each connection, and says how many are broken. */
  String summary() {
    int broken = 0;
    for (Socket socket : watched) {
      try {
        TcpServer.exchange(socket);
      } catch (IOException _) {
        broken++;
      }
    }
    return broken + " of " + watched.size() + " connections between living Pods broke";
  }

  @Override
  public void close() {
    try {
      for (Socket socket : all) {
        socket.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
