package dev.starling.status.balance;

import dev.starling.core.json.JsonField;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.Forecast;
import dev.starling.status.cluster.IpPage;
import dev.starling.status.node.NodeStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON fields that the setting {@code balance} adds, as one record for each shared one. */
public final class BalanceFields {
  private BalanceFields() {}

  /** In {@code /status}: the balanced IPs in order, also those that are only routed. */
  public record OfNode(
      @JsonField.After("connections") @JsonField.OmitEmpty List<BalancedIp> balance) {}

  /** In a report: how the node divides the IPs that it owns or routes, as far as they fit. */
  record OfReport(@JsonField.After("drainCoverage") @JsonField.OmitEmpty List<Divided> balance) {}

  /** The IPs that have one division. */
  record Divided(List<String> ips, @JsonField.Inline Division division) {}

  /** In a node of {@code /api/cluster}. */
  record OfMember(
      @JsonField.After("awaitsFailback") @JsonField.OmitNull @Nullable Integer balancedIps) {}

  /** In an IP of {@code /api/ips}. */
  record OfIp(@JsonField.OmitNull ShareTable.@Nullable Entry balance) {}

  /**
   * In {@code /api/simulate}.
   *
   * @param shareCount the balanced IPs whose shares would change; null if there is none
   * @param shares the first of those
   */
  public record OfForecast(
      @JsonField.After("moves") @JsonField.OmitNull @Nullable Integer shareCount,
      @JsonField.After("moves") @JsonField.OmitEmpty List<ShareChange> shares) {}

  /** The groups of a balanced IP, in the same order before and after. */
  public record ShareChange(
      String ip, List<BalancedIp.Group> before, List<BalancedIp.Group> after) {}

  /** In a member's answer to {@code why}. A peer sends it only if it is in force there. */
  record OfAnswer(@JsonField.After("conflict") @JsonField.OmitNull @Nullable Division balance) {}

  /** Returns a speaker's balanced IPs, in order. */
  public static List<BalancedIp> in(NodeStatus status) {
    return status.features().get(OfNode.class).balance();
  }

  /** Returns of how many IPs the node has a share; null if no IP is balanced. */
  public static @Nullable Integer in(ClusterStatus.Node node) {
    return node.features().get(OfMember.class).balancedIps();
  }

  /** Returns the shares that are in force; null unless the IP is balanced and announced. */
  public static ShareTable.@Nullable Entry in(IpPage.Ip ip) {
    return ip.features().get(OfIp.class).balance();
  }

  /** Returns the shares that would change. */
  public static OfForecast in(Forecast forecast) {
    return forecast.features().get(OfForecast.class);
  }
}
