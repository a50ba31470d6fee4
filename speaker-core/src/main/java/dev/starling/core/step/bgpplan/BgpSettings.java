package dev.starling.core.step.bgpplan;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.StaticBfdPeer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The section {@code bgp} of the settings, as it applies to this node.
 *
 * @param enabled whether the speaker uses FRR at all
 * @param localAs the default for every peer
 * @param routerId the default for every peer
 * @param listenPort 0 for none
 * @param announceDelay how long this node must be fit for an IP before it announces it
 * @param peers those of the file whose {@code nodes} include this node
 */
public record BgpSettings(
    boolean enabled,
    @Nullable Long localAs,
    @Nullable ServiceIp routerId,
    int listenPort,
    boolean fastWithdrawal,
    Duration announceDelay,
    List<PeerCandidate> peers,
    List<StaticBfdPeer> staticBfd) {
  /** A file without the section. */
  public static final BgpSettings NONE =
      new BgpSettings(
          /* enabled= */ false,
          /* localAs= */ null,
          /* routerId= */ null,
          /* listenPort= */ 0,
          /* fastWithdrawal= */ false,
          Duration.ZERO,
          List.of(),
          List.of());

  public BgpSettings {
    peers = List.copyOf(peers);
    staticBfd = List.copyOf(staticBfd);
  }
}
