package dev.starling.core.health.serviceprobe;

import dev.starling.membership.MemberId;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Asks the edge to have a partner send SYNs to this node.
 *
 * @param forwarded the port at which to test the data plane too, or null
 * @param asksProxy whether to read kube-proxy's health too
 * @param guessed the ports that get no SYN if their server listens only on loopback
 * @param exposed the ports to which this host sends SYNs itself if it fails a comparison
 */
public record ServiceProbeRound(
    long number,
    MemberId partner,
    Kind kind,
    List<ServicePort> ports,
    @Nullable ServicePort forwarded,
    boolean asksProxy,
    Set<ServicePort> guessed,
    Set<ServicePort> exposed) {
  public static final int PORTS_MAX = 16;

  /** How thorough a round is. */
  public enum Kind {
    /** Looks for the rule of a new IP. */
    POLL(1, 40),
    /** The round at rest. */
    SAMPLE(1, 400),
    /** Also probes the partner, at each port where this node has left a SYN unanswered. */
    COMPARE(16, 400),
    /** The comparison of hosts. They draw no Pod by chance, and may limit each source's rate. */
    CONFIRM(1, 200),
    /** Sends nothing, and reports how the node has answered its clients since the last one. */
    WATCH(0, 0);

    /** The SYNs for each port. */
    public final int count;

    public final int waitMillis;

    Kind(int count, int waitMillis) {
      this.count = count;
      this.waitMillis = waitMillis;
    }

    public boolean compares() {
      return this == COMPARE || this == CONFIRM;
    }
  }
}
