package dev.starling.speaker.connections.kernel;

import dev.starling.election.ServiceIp;
import dev.starling.netfilter.Conntrack;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides when conntrack must adopt connections that it does not know: once it has been turned on
 * for an IP, and again when the rules begin to pass unknown packets on. For one thread.
 */
final class ConntrackAdoption {
  private final Conntrack conntrack;
  private final Forwarder forwarder;
  private int installations;
  private Set<ServiceIp> adopted = Set.of();

  ConntrackAdoption(Conntrack conntrack, Forwarder forwarder) {
    this.conntrack = conntrack;
    this.forwarder = forwarder;
  }

  /** Takes the IPs that keep connections, and those that have just got a rule. */
  void follow(Set<ServiceIp> kept, Set<ServiceIp> newlyForwarded) throws IOException {
    int now = forwarder.installations();
    if (now == 0 || (now == installations && adopted.equals(kept) && newlyForwarded.isEmpty())) {
      return;
    }
    Set<ServiceIp> due = new HashSet<>(kept);
    if (now == installations) {
      due.removeAll(adopted);
    }
    due.addAll(newlyForwarded);
    installations = now;
    adopted = kept;
    conntrack.adopt(due);
    forwarder.adopted(now);
  }
}
