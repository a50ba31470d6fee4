package dev.starling.core.absence.primary.protocol;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Narrows the election of a service down to the hosts that can be promoted to its primary.
 *
 * <p>Suppose that n1 ranks first, but has missed a promotion. The plain election would choose it
 * again and again, the voters would refuse it, and the fit n2 would never get its turn. So unfit
 * hosts are left out, and those whose {@code onClaim} keeps failing come last. The operator's
 * choice, or else an interrupted primary, comes first. The class reads only what the members
 * report, so all of them choose the same host.
 *
 * @param first the hosts that win whatever their rank
 * @param failing those that win only if no other can
 * @param unfit those that cannot be promoted
 */
public record Successors(Set<String> first, Set<String> failing, Set<String> unfit) {
  /** Leaves the election as it is. */
  public static final Successors ANY = new Successors(Set.of(), Set.of(), Set.of());

  /**
   * Sorts the members by their reports.
   *
   * @param wanted the host that the operator has asked for, or empty
   */
  public static Successors of(Map<String, ReplicaReport> reports, String wanted) {
    Set<String> first = new HashSet<>();
    Set<String> failing = new HashSet<>();
    Set<String> unfit = new HashSet<>();
    reports.forEach(
        (host, report) -> {
          if (!report.fitness().allowsPromotion()) {
            unfit.add(host);
          } else if (report.fitness() == Fitness.FAILING) {
            failing.add(host);
          } else if (wanted.isEmpty() ? goesFirst(host, reports) : wanted.equals(host)) {
            first.add(host);
          }
        });
    return new Successors(first, failing, unfit);
  }

  /** An interrupted primary has the newest data, but it displaces no host that has taken over. */
  private static boolean goesFirst(String host, Map<String, ReplicaReport> reports) {
    ReplicaReport own = reports.getOrDefault(host, ReplicaReport.NONE);
    boolean taken =
        reports.entrySet().stream()
            .anyMatch(it -> !it.getKey().equals(host) && it.getValue().isActive());
    boolean replaced =
        reports.values().stream().anyMatch(it -> it.served().number() > own.served().number());
    return own.resumes() && !replaced && (own.role().mayWrite() || !taken);
  }

  /**
   * Returns the host to promote, or null if no candidate is fit.
   *
   * @param election returns the best candidate among the hosts that pass a test
   */
  public @Nullable String choose(Function<Predicate<String>, @Nullable String> election) {
    String winner = first.isEmpty() ? null : election.apply(first::contains);
    if (winner == null) {
      winner = election.apply(host -> !unfit.contains(host) && !failing.contains(host));
    }
    return winner == null && !failing.isEmpty() ? election.apply(failing::contains) : winner;
  }
}
