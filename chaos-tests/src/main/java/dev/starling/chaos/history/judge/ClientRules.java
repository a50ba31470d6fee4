package dev.starling.chaos.history.judge;

import dev.starling.chaos.history.judge.Finding.Rule;
import dev.starling.chaos.history.script.Service;
import dev.starling.chaos.history.script.Setup.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** An IP is served while a host can serve it, by one host, and connections last. */
final class ClientRules {
  /** The limits are far above the manual's figures, so that a busy machine stays within them. */
  private static final double OUTAGE_SECONDS = 6;

  private static final double OVERLAP_SECONDS = 6;
  private static final double UNIQUE_OVERLAP_SECONDS = 0.7;

  /** A balanced IP sends no new connection to a failed host this long after its fault. */
  private static final double FAILOVER_SECONDS = 3;

  /**
   * If the share of one host in four is lost, some request nearly always fails within this time.
   */
  private static final double RECURRENCE_SECONDS = 2;

  private ClientRules() {}

  static List<Finding> check(Observations seen, Excuses excuses) {
    List<Finding> found = new ArrayList<>();
    for (String ip : seen.ips()) {
      Service service = seen.serviceOf(ip);
      for (Spell dead : Spell.of(seen.requestsTo(ip), Set::isEmpty)) {
        boolean fit =
            dead.hasPart(OUTAGE_SECONDS, (from, to) -> excuses.couldServe(service, from, to));
        if (!excuses.grant(Excuse.SHORT_OUTAGE, dead.seconds() < OUTAGE_SECONDS)
            && !excuses.grant(Excuse.OUTAGE_WITHOUT_A_FIT_HOST, !fit)) {
          String text = "%s was dead %s, although a host could serve".formatted(ip, dead.span());
          found.add(new Finding(Rule.OUTAGE, dead.from(), text));
        }
      }
      for (Spell two : Spell.of(seen.repliesFor(ip), hosts -> hosts.size() > 1)) {
        if (!excuses.grant(Excuse.TWO_ANSWER_BRIEFLY, isBrief(seen, ip, two))) {
          String text =
              "%s answered for %s %s".formatted(new TreeSet<>(two.hosts()), ip, two.span());
          found.add(new Finding(Rule.TWO_ANSWER, two.from(), text));
        }
      }
    }
    seen.round().flatMap(round -> lossInCalm(seen, excuses, round)).ifPresent(found::add);
    if (seen.setup().isBalanced(Service.WEB)) {
      Service.WEB.ips().forEach(ip -> found.addAll(lostShares(seen, excuses, ip)));
    }
    if (seen.setup().has(Option.WEB_DRAINS) || seen.setup().isBalanced(Service.WEB)) {
      seen.breaks().stream()
          .filter(
              broken ->
                  !excuses.grant(Excuse.CONNECTION_BROKEN_WITH_ITS_HOST, excuses.explains(broken)))
          .map(ClientRules::finding)
          .forEach(found::add);
    }
    return found;
  }

  /** In a soak, the faults of a round limit the sum of its overlaps. */
  private static boolean isBrief(Observations seen, String ip, Spell two) {
    if (seen.round().isPresent()) {
      int millis = seen.episodes().stream().mapToInt(it -> Round.overlapMillis(it.kind())).sum();
      return seen.contested(ip).size() * Round.QUESTION_MILLIS <= millis;
    }
    boolean unique = seen.setup().isUnique(seen.serviceOf(ip));
    return two.seconds() <= (unique ? UNIQUE_OVERLAP_SECONDS : OVERLAP_SECONDS);
  }

  private static Optional<Finding> lossInCalm(Observations seen, Excuses excuses, Round round) {
    long lost = seen.lost(round.steady(), seen.end());
    return lost == 0 || excuses.grant(Excuse.LOSS_ON_STARVED_CORES, round.starved())
        ? Optional.empty()
        : Optional.of(new Finding(Rule.OUTAGE, round.steady(), lost + " probes were lost in calm"));
  }

  /** Unlike in an outage, the requests that go to the other hosts succeed meanwhile. */
  private static List<Finding> lostShares(Observations seen, Excuses excuses, String ip) {
    List<Finding> found = new ArrayList<>();
    for (Spell lossy : Spell.recurring(seen.requestsTo(ip), Set::isEmpty, RECURRENCE_SECONDS)) {
      boolean lasts =
          lossy.hasPart(
              FAILOVER_SECONDS,
              (from, to) ->
                  excuses.couldServe(Service.WEB, from, to) && !excuses.hasChange(from, to));
      if (!excuses.grant(Excuse.SHARE_LOST_IN_A_FAILOVER, !lasts)) {
        String text = "new connections to %s kept failing %s".formatted(ip, lossy.span());
        found.add(new Finding(Rule.LOST_SHARE, lossy.from(), text));
      }
    }
    return found;
  }

  private static Finding finding(Break broken) {
    String text = "a connection to %s broke, although that host served on".formatted(broken.host());
    return new Finding(Rule.BROKEN_CONNECTION, broken.at(), text);
  }
}
