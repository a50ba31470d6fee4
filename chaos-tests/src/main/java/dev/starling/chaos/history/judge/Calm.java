package dev.starling.chaos.history.judge;

import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup;
import dev.starling.histories.script.Setup.Option;
import dev.starling.histories.search.Harm;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What holds before the first fault, and again some time after the last. */
public final class Calm {
  /** Some 35 requests, which seldom miss one of four hosts. A miss only delays the calm. */
  private static final double RECENT_SECONDS = 3.5;

  private Calm() {}

  /** What is amiss in the newest observations; empty if the cluster is calm. */
  public static Optional<String> flaw(Observations seen) {
    return flaw(seen, new Excuses(seen));
  }

  static Optional<String> flaw(Observations seen, Excuses excuses) {
    var verdicts =
        seen.verdicts().entrySet().stream().map(it -> it.getKey() + " says " + it.getValue());
    return outage(seen)
        .or(() -> missedFailback(seen, excuses))
        .or(() -> verdicts.sorted().findFirst());
  }

  /** The harm of a flaw that stays. A missing failback or a warning is no outage. */
  static Harm harm(Observations seen) {
    return outage(seen).isPresent() ? Harm.NOT_HEALED : Harm.MILD;
  }

  private static Optional<String> outage(Observations seen) {
    for (String ip : Service.allIps()) {
      Set<String> named = newest(seen.repliesFor(ip));
      boolean balanced = seen.setup().isBalanced(Service.of(ip));
      Set<String> reached = balanced ? recent(seen, ip) : newest(seen.requestsTo(ip));
      Set<String> expected = balanced ? Set.copyOf(seen.setup().hosts()) : named;
      if (named.size() != 1 || !reached.equals(expected)) {
        return Optional.of(
            "%s answer for %s, and a request reaches %s".formatted(named, ip, reached));
      }
    }
    Set<String> web = newest(seen.ownersOf(Service.WEB.ips().getFirst()));
    if (!web.equals(newest(seen.ownersOf(Service.WEB.ips().getLast())))) {
      return Optional.of("the IPs of web are on different hosts");
    }
    Set<String> promoted = newest(PrimaryRules.promoted(seen));
    Set<String> owner = newest(seen.requestsTo(Service.DB.ips().getFirst()));
    if (!promoted.equals(owner)) {
      return Optional.of("%s are promoted, and %s serves the database".formatted(promoted, owner));
    }
    return Optional.empty();
  }

  private static Optional<String> missedFailback(Observations seen, Excuses excuses) {
    Set<String> web = newest(seen.ownersOf(Service.WEB.ips().getFirst()));
    if (lacksFailback(seen.setup(), web, excuses)) {
      return Optional.of(
          "web is on %s, and not on the preferred %s"
              .formatted(web, seen.setup().prefer().getFirst()));
    }
    return Optional.empty();
  }

  /** Damping delays the return to a host that has failed more than once. */
  private static boolean lacksFailback(Setup setup, Set<String> web, Excuses excuses) {
    return !setup.prefer().isEmpty()
        && setup.failsBack(Service.WEB)
        && !web.contains(setup.prefer().getFirst())
        && !excuses.grant(
            Excuse.NO_FAILBACK_WHILE_DAMPED,
            !setup.has(Option.NO_DAMPING) && excuses.failures(setup.prefer().getFirst()) > 1);
  }

  /** The hosts that the last requests have reached; empty if one of the requests has failed. */
  private static Set<String> recent(Observations seen, String ip) {
    Set<String> hosts = new TreeSet<>();
    for (Sample request : seen.requestsTo(ip)) {
      if (request.at() >= seen.end() - RECENT_SECONDS) {
        if (request.hosts().isEmpty()) {
          return Set.of();
        }
        hosts.addAll(request.hosts());
      }
    }
    return hosts;
  }

  private static Set<String> newest(List<Sample> samples) {
    return samples.isEmpty() ? Set.of() : new TreeSet<>(samples.getLast().hosts());
  }
}
