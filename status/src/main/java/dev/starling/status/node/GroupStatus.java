package dev.starling.status.node;

import dev.starling.membership.MembershipStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The membership. {@link MembershipStatus} explains most fields.
 *
 * @param drops refused datagrams, by reason
 * @param stallGraceMillis null from a speaker that is too old to have a stall grace
 * @param stalls newest first
 */
public record GroupStatus(
    List<Capability> capabilities,
    String cluster,
    MembershipStatus.Counts counts,
    Map<String, Long> drops,
    List<MembershipStatus.Key> keys,
    List<Peer> peers,
    String problem,
    @Nullable Long stallGraceMillis,
    String stallGraceObstacle,
    List<Stall> stalls,
    boolean strained) {

  /** Counts for each key this speaker, and the other members whose newest key it is. */
  public Map<String, Long> keyHolders() {
    Map<String, Long> holders = new TreeMap<>();
    keys.forEach(key -> holders.put(key.id(), 1L));
    peers.stream()
        .filter(Peer::member)
        .forEach(peer -> holders.computeIfPresent(peer.newestKeyId(), (_, count) -> count + 1));
    return holders;
  }

  public record Capability(String name, boolean active, List<String> waitingFor) {}

  public record Peer(
      String node, boolean expected, boolean member, String newestKeyId, long lastHeardMillis) {}

  public record Stall(String node, long millis, String outcome, long ageMillis) {}
}
