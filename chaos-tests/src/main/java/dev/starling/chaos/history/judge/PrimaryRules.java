package dev.starling.chaos.history.judge;

import dev.starling.chaos.history.judge.Finding.Rule;
import dev.starling.histories.script.Service;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;

/** The database's commands promote one host, and another only after a fault of the first. */
final class PrimaryRules {
  private static final double STEP_SECONDS = 0.01;
  private static final int FLAPPING_CLAIMS = 4;
  private static final double FLAPPING_SECONDS = 3;

  private PrimaryRules() {}

  static List<Finding> check(Observations seen, Excuses excuses) {
    List<Finding> found = new ArrayList<>(needlessPromotions(seen, excuses));
    for (Spell two : Spell.of(promoted(seen), hosts -> hosts.size() > 1)) {
      // The speakers start one after the other, before the history begins.
      if (two.to() > 0) {
        excuses
            .judge(
                Rule.TWO_PRIMARIES,
                two.hosts() + " were promoted",
                two,
                OverlapCauses.ofPrimaries(seen, two))
            .ifPresent(found::add);
      }
    }
    seen.setup().hosts().forEach(host -> found.addAll(flapping(seen, host)));
    return found;
  }

  /** The hosts whose last command was {@code onClaim}: after each command, and at the end. */
  static List<Sample> promoted(Observations seen) {
    List<Sample> samples = new ArrayList<>();
    Set<String> hosts = new TreeSet<>();
    for (CommandRun run : seen.commands()) {
      repeatOverlap(samples, run.at());
      if (run.claim()) {
        hosts.add(run.host());
      } else {
        hosts.remove(run.host());
      }
      samples.add(new Sample(run.at(), hosts));
    }
    repeatOverlap(samples, seen.end());
    samples.add(new Sample(seen.end(), hosts));
    return samples;
  }

  /** Each moment with two primaries needs an excuse, so it gets a sample. */
  private static void repeatOverlap(List<Sample> samples, double until) {
    while (!samples.isEmpty()
        && samples.getLast().hosts().size() > 1
        && samples.getLast().at() + STEP_SECONDS < until) {
      samples.add(new Sample(samples.getLast().at() + STEP_SECONDS, samples.getLast().hosts()));
    }
  }

  private static List<Finding> needlessPromotions(Observations seen, Excuses excuses) {
    List<Finding> found = new ArrayList<>();
    SequencedSet<String> promoted = new LinkedHashSet<>();
    // The newest promoted host; while none is, the last one that was.
    String primary = null;
    for (CommandRun run : seen.commands()) {
      if (!run.claim()) {
        promoted.remove(run.host());
      } else if (promoted.add(run.host())
          && primary != null
          && !primary.equals(run.host())
          && run.at() >= 0
          && !excuses.grant(
              Excuse.PROMOTION_AFTER_A_FAULT,
              excuses.mayLose(
                  primary,
                  Service.DB,
                  excuses.recentSince(lastServed(seen, primary, run.at())),
                  run.at()))) {
        String text = "%s was promoted, although %s was fit".formatted(run.host(), primary);
        found.add(new Finding(Rule.NEEDLESS_PROMOTION, run.at(), text));
      }
      primary = promoted.isEmpty() ? primary : promoted.getLast();
    }
    return found;
  }

  /** A fault that ended well before the primary last served explains nothing. */
  private static double lastServed(Observations seen, String primary, double until) {
    double served =
        seen.requestsTo(Service.DB.ips().getFirst()).stream()
            .filter(request -> request.at() <= until && request.hosts().contains(primary))
            .mapToDouble(Sample::at)
            .max()
            .orElse(0);
    double claimed =
        seen.commands().stream()
            .filter(run -> run.at() <= until && run.claim() && run.host().equals(primary))
            .mapToDouble(CommandRun::at)
            .max()
            .orElse(0);
    return Math.max(served, claimed);
  }

  private static List<Finding> flapping(Observations seen, String host) {
    List<CommandRun> claims =
        seen.commands().stream().filter(run -> run.claim() && run.host().equals(host)).toList();
    for (int last = FLAPPING_CLAIMS - 1; last < claims.size(); last++) {
      double from = claims.get(last - FLAPPING_CLAIMS + 1).at();
      double seconds = claims.get(last).at() - from;
      if (seconds < FLAPPING_SECONDS) {
        String text =
            "%s ran onClaim %s times in %s s"
                .formatted(host, FLAPPING_CLAIMS, Seconds.text(seconds));
        return List.of(new Finding(Rule.FLAPPING, from, text));
      }
    }
    return List.of();
  }
}
