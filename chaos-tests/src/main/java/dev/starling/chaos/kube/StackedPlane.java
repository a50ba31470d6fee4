package dev.starling.chaos.kube;

import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A control plane on some of the nodes, each with etcd, an API server and the controllers. If there
 * are several, each node uses its own API server, as with k3s, and kubectl runs on the last.
 */
final class StackedPlane {
  private static final int PORT = 6443;

  final ControlPlane plane;
  private final Map<String, List<Server>> servers = new HashMap<>();

  /** Starts it. The controllers of the first host start first, and so become the leaders. */
  StackedPlane(ControlPlaneSetup base, KubeFolder folder, Network network, List<String> hosts) {
    String address = hosts.size() == 1 ? Plan.ipv4Of(hosts.getFirst()) : "127.0.0.1";
    Function<String, ControlPlaneSetup> setup =
        host -> {
          ControlPlaneSetup own = base.withControllers().in(network.node(host), address);
          return hosts.size() == 1 ? own : asMember(own, folder, host, hosts);
        };
    plane = new ControlPlane(setup.apply(hosts.getLast()), folder);
    servers.put(
        hosts.getLast(),
        Stream.concat(Stream.of(plane.etcd(), plane.apiServer()), plane.controllers().stream())
            .toList());
    for (String host : hosts.subList(0, hosts.size() - 1)) {
      var own = new Programs(setup.apply(host), folder, plane.authority(), PORT);
      servers.put(
          host,
          List.of(
              own.etcd(),
              own.apiServer(),
              own.controllers(plane.kubeconfig()),
              own.scheduler(plane.kubeconfig())));
    }
    hosts.forEach(host -> on(host).subList(0, 2).forEach(Server::start));
    plane.awaitReady();
    boot(hosts.getFirst());
    plane.kubectl().run("wait", "--for=create", "--timeout=120s", "serviceaccount/default");
    hosts.forEach(this::boot);
  }

  /** These flags follow those of a single server, and override them. */
  private static ControlPlaneSetup asMember(
      ControlPlaneSetup setup, KubeFolder folder, String host, List<String> hosts) {
    Function<String, String> peer = it -> "http://" + Plan.ipv4Of(it) + ":2380";
    String members =
        hosts.stream().map(it -> it + "=" + peer.apply(it)).collect(Collectors.joining(","));
    return setup
        .withFlag("etcd", "--name=" + host)
        .withFlag("etcd", "--data-dir=" + folder.file("etcd-" + host))
        .withFlag("etcd", "--listen-peer-urls=" + peer.apply(host))
        .withFlag("etcd", "--initial-advertise-peer-urls=" + peer.apply(host))
        .withFlag("etcd", "--initial-cluster=" + members)
        .withFlag("kube-apiserver", "--bind-address=0.0.0.0")
        .withFlag("kube-apiserver", "--advertise-address=" + Plan.ipv4Of(host))
        .withFlag("kube-apiserver", "--endpoint-reconciler-type=lease")
        .withFlag("kube-controller-manager", "--leader-elect=true")
        .withFlag("kube-scheduler", "--leader-elect=true");
  }

  private List<Server> on(String host) {
    return servers.getOrDefault(host, List.of());
  }

  void powerOff(String host) {
    on(host).stream().filter(Server::isRunning).forEach(Server::kill);
  }

  /** The controller manager ends if it finds no API server. */
  void boot(String host) {
    on(host).stream().limit(2).filter(it -> !it.isRunning()).forEach(Server::start);
    plane.awaitReady();
    on(host).stream().filter(it -> !it.isRunning()).forEach(Server::start);
  }
}
