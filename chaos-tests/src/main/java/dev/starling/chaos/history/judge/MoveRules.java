package dev.starling.chaos.history.judge;

import dev.starling.chaos.history.judge.Finding.Rule;
import dev.starling.histories.script.Service;
import dev.starling.histories.script.Setup.Option;
import java.util.ArrayList;
import java.util.List;

/** An IP moves only after a fault of its owner, or back to a host that has recovered. */
final class MoveRules {
  /** After a partition, clients may reach either owner for this long. */
  private static final double HEALING_SECONDS = 2;

  /** A sample has the time of its start, and its answer may come this much later. */
  private static final double REQUEST_SECONDS = 1;

  private final Observations seen;
  private final Excuses excuses;

  private MoveRules(Observations seen, Excuses excuses) {
    this.seen = seen;
    this.excuses = excuses;
  }

  static List<Finding> check(Observations seen, Excuses excuses) {
    MoveRules rules = new MoveRules(seen, excuses);
    List<Finding> found = new ArrayList<>();
    for (String ip : seen.ips()) {
      List<Move> moves = Move.of(seen, ip);
      for (int i = 0; i < moves.size(); i++) {
        Move move = moves.get(i);
        if (!rules.hasCause(move, moves.subList(0, i))) {
          String text = "%s moved to %s, although %s was fit".formatted(ip, move.to(), move.from());
          found.add(new Finding(Rule.NEEDLESS_MOVE, move.at(), text));
        }
      }
    }
    return found;
  }

  private boolean hasCause(Move move, List<Move> earlier) {
    Service service = Service.of(move.ip());
    double since = excuses.recentSince(move.lastServed());
    double until = move.at() + REQUEST_SECONDS;
    boolean failsBack = seen.setup().failsBack(service);
    boolean uneven = seen.setup().has(Option.EVEN_SPREAD) && excuses.mayBeUneven(move.at());
    return excuses.grant(
            Excuse.MOVE_AFTER_A_FAULT, excuses.mayLose(move.from(), service, since, until))
        || excuses.grant(Excuse.MOVE_AS_A_FAILBACK, failsBack && isFailback(move, earlier))
        || excuses.grant(
            Excuse.MOVE_AS_A_PARTITION_HEALS,
            !earlier.isEmpty() && endsPartition(move, earlier.getLast()))
        || excuses.grant(Excuse.MOVE_FOR_AN_EVEN_SPREAD, failsBack && uneven);
  }

  /** The host that was cut off has not yet heard of its successor. */
  private boolean endsPartition(Move move, Move before) {
    return before.from().equals(move.to())
        && move.at() - before.at() < HEALING_SECONDS
        && excuses.wasUnheard(move.to(), move.at() - HEALING_SECONDS, move.at());
  }

  /** Damping may delay a return by any time, so only its direction is judged. */
  private boolean isFailback(Move move, List<Move> earlier) {
    if (earlier.isEmpty()) {
      return false;
    }
    String home = earlier.getFirst().from();
    return !move.from().equals(home)
        && (move.to().equals(home) || excuses.wasAway(move.to(), Service.of(move.ip()), move.at()));
  }
}
