package dev.starling.status.cluster;

import dev.starling.status.json.Json;
import dev.starling.status.node.BalancedIp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code /api/simulate}.
 *
 * @param lost the first of {@code lostCount}
 * @param moves the first of {@code moveCount}
 * @param shareCount the balanced IPs whose shares would change; null if there is none
 * @param shares the first of those
 */
public record Forecast(
    String node,
    List<String> down,
    boolean drain,
    boolean quorum,
    int members,
    int expected,
    int lostCount,
    int moveCount,
    int fewerRoutesCount,
    int unchangedCount,
    int unannouncedCount,
    List<Change> lost,
    List<Change> moves,
    @Json.OmitNull @Nullable Integer shareCount,
    @Json.OmitEmpty List<ShareChange> shares,
    List<Owner> owners,
    List<String> notes) {

  /** An IP that moves {@code to} a node, or is lost for a {@code reason}. */
  public record Change(
      String ip,
      String service,
      @Nullable String from,
      @Json.OmitEmpty String to,
      @Json.OmitEmpty String reason) {}

  /** The groups of a balanced IP, in the same order before and after. */
  public record ShareChange(
      String ip, List<BalancedIp.Group> before, List<BalancedIp.Group> after) {}

  /** How many IPs a node owns. */
  public record Owner(String node, int before, int after) {}
}
