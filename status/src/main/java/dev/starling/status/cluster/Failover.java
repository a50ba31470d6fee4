package dev.starling.status.cluster;

import dev.starling.core.json.JsonField;
import dev.starling.status.node.NodeStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A failover in the history that the members share. Its {@code id} is unique in the cluster.
 *
 * @param outOfContact empty, unless the old owner was taken for dead and its speaker has proved to
 *     be alive. Then it is the node that was cut off or paused: the old owner, or the new one.
 */
public record Failover(
    String id,
    @JsonField.Inline Course course,
    long agoMillis,
    @JsonField.OmitEmpty String outOfContact) {
  /** The most services that a record or an event names. */
  public static final int SERVICES_MAX = 32;

  /** The cause of a record that tells how long IPs had no owner, and not where they have moved. */
  public static final String NO_OWNER = "NO_OWNER";

  boolean isVacancy() {
    return course.cause().equals(NO_OWNER);
  }

  long tookMillis() {
    return course.totalMillis() == null ? 0 : Math.round(course.totalMillis());
  }

  long endAgoMillis() {
    return agoMillis - tookMillis();
  }

  boolean hasMoved() {
    return !course.to().isEmpty();
  }

  /**
   * What the node that took over has recorded. {@code to} is empty if the IPs have stayed.
   *
   * @param services the first of {@code serviceCount}
   */
  public record Course(
      String cause,
      String from,
      String to,
      String epoch,
      List<String> ips,
      int ipCount,
      List<String> services,
      int serviceCount,
      @Nullable Double totalMillis,
      List<NodeStatus.Phase> phases) {
    /** Raises a count that is absent, or lower than the number of names. */
    public Course {
      serviceCount = Math.max(serviceCount, services.size());
    }

    boolean namesAllServices() {
      return services.size() >= serviceCount;
    }
  }
}
