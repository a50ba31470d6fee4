package dev.starling.status.cluster;

import dev.starling.core.json.JsonField;
import dev.starling.status.json.FeatureFields;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code /api/simulate}.
 *
 * @param lost the first of {@code lostCount}
 * @param moves the first of {@code moveCount}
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
    List<Owner> owners,
    List<String> notes,
    FeatureFields features) {

  /** An IP that moves {@code to} a node, or is lost for a {@code reason}. */
  public record Change(
      String ip,
      String service,
      @Nullable String from,
      @JsonField.OmitEmpty String to,
      @JsonField.OmitEmpty String reason) {}

  /** How many IPs a node owns. */
  public record Owner(String node, int before, int after) {}
}
