package dev.starling.status.balance;

import dev.starling.status.why.ElectionReasons;
import dev.starling.status.why.Prose;
import dev.starling.status.why.Reason;
import java.util.Collection;

/** Explains why a node gets no flows of a balanced IP, or why the owner serves alone. */
public final class BalanceReasons {
  private BalanceReasons() {}

  /** Explains a name of {@code BalanceStatus.LeftOut}. */
  public static Reason leftOut(String code) {
    return switch (code) {
      case "DRAINING" -> Reason.harmless("the node is drained, or its speaker stops");
      case "NO_CANDIDATE" ->
          new Reason(
              "the node is settling, lacks a usable link, or refuses the IP",
              "Read the state and the links in starling status there.");
      case "UNHEALTHY" ->
          new Reason(
              "a health check fails there, or Kubernetes demotes the node",
              "Read the checks in starling status there; on Kubernetes, see the Node and its Pods.");
      case "CANNOT_FORWARD" ->
          new Reason("the host cannot forward packets", "Run starling doctor there.");
      case "NOT_OFFERED" ->
          new Reason(
              "the node is still joining, or its settings lack balance",
              "Ask again. If it lasts, give all nodes the same setting balance.");
      case "NO_SEGMENT" ->
          new Reason(
              "the node has no address of the IP's family on a shared segment",
              "Give all nodes an address of that family on the IP's link.");
      case "PATH_UNTESTED" ->
          new Reason(
              "no probe has passed the forwarding path yet",
              "Ask again. If it lasts, read the paths in starling status on the owner.");
      case "PATH_FAILED" ->
          new Reason(
              "the probe of the forwarding path has failed",
              "Read the problem in starling status on the owner.");
      case "NO_RETURN_ROUTE" ->
          new Reason(
              "the node's default route does not leave by the IP's link",
              "Add the default route that the other nodes have on that link.");
      case "PROBE_FAILED" -> ElectionReasons.exclusion(code);
      case "CLIENTS_FAIL" ->
          new Reason(
              "clients cannot connect there, although they can on the owner",
              "Let the node's firewall and policies admit them, then drain and undrain it.");
      case "DAMPED" ->
          new Reason(
              "the node has failed repeatedly, and waits out a delay",
              "Wait, or drain and undrain the node to end the delay.");
      default -> Reason.unknown(code);
    };
  }

  /** Explains a name of {@code BalanceStatus.Alone}. */
  public static Reason alone(String code) {
    return switch (code) {
      case "CANNOT_FORWARD" ->
          new Reason("its host cannot forward packets", "Run starling doctor there.");
      case "RULES_REFUSED" ->
          new Reason(
              "its kernel refuses the rules that divide the flows",
              "Read the problem in starling status there.");
      case "OWNER_UNABLE" ->
          new Reason(
              "it cannot forward packets, or its settings lack balance",
              "Run starling doctor there, and give all nodes the same setting balance.");
      case "FLOWS_TAKEN" ->
          new Reason(
              "another program, such as IPVS, takes the flows that it passes on",
              "Use kube-proxy in mode nftables or iptables, or remove the IP from IPVS.");
      case "NO_OTHER_NODE" -> Reason.harmless("no other node can serve");
      default -> Reason.unknown(code);
    };
  }

  /** Returns the entry of the status for a node that is left out. */
  public static BalancedIp.LeftOut leftOutEntry(String node, String code) {
    String message = node + " gets no new flows because " + leftOut(code).clause() + ".";
    return new BalancedIp.LeftOut(node, code, message);
  }

  /**
   * Returns the entry of the status for an IP whose flows are not divided.
   *
   * @param speaker the node whose view this is
   * @param servers the owner; empty if the speaker cannot tell which node gets the flows
   */
  public static BalancedIp.Alone aloneEntry(
      String code, String speaker, Collection<String> servers) {
    String fact =
        servers.isEmpty() ? speaker + " divides no flows" : Prose.list(servers) + " serves alone";
    return new BalancedIp.Alone(code, fact + " because " + alone(code).clause() + ".");
  }
}
