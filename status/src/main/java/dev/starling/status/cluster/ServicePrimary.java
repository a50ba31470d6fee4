package dev.starling.status.cluster;

import dev.starling.core.absence.primary.edge.PrimaryStatus;
import dev.starling.core.json.JsonField;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The roles in a service whose {@code onClaim} makes a primary, joined from the members' reports.
 *
 * @param primary the member whose {@code onClaim} has succeeded; null if none reports that
 * @param term the number of the last promotion that any member knows
 * @param standbys the other members that report a role, without the voters
 */
public record ServicePrimary(
    String service, @Nullable String primary, long term, List<Standby> standbys) {
  /** The role of a host whose {@code onClaim} has succeeded. */
  public static final String PRIMARY = "primary";

  /** The role of a host whose {@code onRelease} has failed. */
  public static final String UNDEMOTED = "undemoted";

  /**
   * A member that is not the primary.
   *
   * @param role as in {@link PrimaryStatus}
   * @param unfit why it would not be promoted; empty if it is {@code fit}
   */
  public record Standby(String node, String role, boolean fit, @JsonField.OmitEmpty String unfit) {}

  /** Returns the services by name. */
  static List<ServicePrimary> of(ClusterState state) {
    Map<String, Map<String, PrimaryStatus>> byService = new TreeMap<>();
    for (ClusterState.Node node : state.nodes()) {
      if (!node.votesOnly()) {
        for (PrimaryStatus part : node.reported().primaries()) {
          byService
              .computeIfAbsent(part.service(), _ -> new LinkedHashMap<>())
              .put(node.name(), part);
        }
      }
    }
    return byService.entrySet().stream().map(it -> join(it.getKey(), it.getValue())).toList();
  }

  /**
   * Joins the nodes' parts in one service. The reports have different ages. Just after a move, the
   * old primary's may still say "primary", so the later term decides.
   */
  public static ServicePrimary join(String service, Map<String, PrimaryStatus> byNode) {
    String primary =
        byNode.entrySet().stream()
            .filter(it -> it.getValue().role().equals(PRIMARY))
            .max(Comparator.comparingLong(it -> it.getValue().term()))
            .map(Map.Entry::getKey)
            .orElse(null);
    List<Standby> standbys = new ArrayList<>();
    byNode.forEach(
        (node, part) -> {
          if (!node.equals(primary)) {
            standbys.add(new Standby(node, part.role(), part.unfit().isEmpty(), part.unfit()));
          }
        });
    long term = byNode.values().stream().mapToLong(PrimaryStatus::term).max().orElse(0);
    return new ServicePrimary(service, primary, term, standbys);
  }
}
