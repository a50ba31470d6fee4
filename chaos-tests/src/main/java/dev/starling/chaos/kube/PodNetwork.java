package dev.starling.chaos.kube;

import dev.starling.chaos.netns.Plan;
import java.util.List;

/** How a node reaches the Pods of the others. */
public enum PodNetwork {
  /** By routes to the nodes' addresses. */
  ROUTED,
  /** Through a tunnel, as with Flannel. */
  VXLAN,
  /**
   * An imitation of Calico, by the script {@code calico}: a firewall with policies, and a tunnel
   * that comes up after the kubelet has begun to start Pods.
   */
  CALICO;

  /** While a node's folder has this file, its {@link #CALICO} tunnel does not come up. */
  static final String HOLD = "hold-tunnel";

  /** Returns the script that a node runs late in each boot, as a network plugin would. */
  String script(KubeTools tools, Plan plan, String node) {
    List<String> others = plan.nodes().stream().filter(it -> !it.equals(node)).toList();
    if (this == CALICO) {
      return calico(tools.script("calico"), node, others);
    }
    StringBuilder lines = new StringBuilder();
    if (this == VXLAN) {
      lines.append(
          """
          ip link add flannel.1 up type vxlan id 1 dstport 8472 local %1$s dev eth0
          ip address add 10.244.0.%2$s/24 dev flannel.1
          ip address add fd24::%2$s/64 dev flannel.1 nodad
          """
              .formatted(Plan.ipv4Of(node), Plan.number(node)));
    }
    for (String other : others) {
      if (this == VXLAN) {
        lines.append(
            "bridge fdb append 00:00:00:00:00:00 dev flannel.1 dst %s%n"
                .formatted(Plan.ipv4Of(other)));
      }
      routesTo(other).lines().forEach(route -> lines.append("ip ").append(route).append('\n'));
    }
    return lines.toString();
  }

  private static String calico(String program, String node, List<String> others) {
    return """
        '%1$s' rules %2$s %3$s
        {
          sleep 10
          while [ -e "${0%%/*}/%4$s" ]; do sleep 0.2; done
          '%1$s' tunnel %5$s %6$s
        } &
        """
        .formatted(
            program,
            Plan.CLIENT_IPV4,
            Plan.ipv6Of(Plan.CLIENT),
            HOLD,
            Plan.number(node),
            String.join(" ", others.stream().map(it -> "" + Plan.number(it)).toList()));
  }

  /** Returns the lines for {@code ip -batch}. */
  String routesTo(String node) {
    int number = Plan.number(node);
    return "route replace %s via %s%nroute replace %s via %s%n"
        .formatted(
            rangesOf(node).getFirst(), this == VXLAN ? "10.244.0." + number : Plan.ipv4Of(node),
            rangesOf(node).getLast(), this == VXLAN ? "fd24::" + number : Plan.ipv6Of(node));
  }

  static List<String> rangesOf(String node) {
    return List.of(
        "10.244." + Plan.number(node) + ".0/24", "fd24:0:0:" + Plan.number(node) + "::/64");
  }
}
