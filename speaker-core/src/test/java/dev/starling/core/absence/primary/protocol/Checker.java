package dev.starling.core.absence.primary.protocol;

import dev.starling.core.absence.primary.protocol.Model.Fault;
import dev.starling.core.absence.primary.protocol.Model.Option;
import dev.starling.core.absence.primary.protocol.ModelHost.Life;
import dev.starling.core.absence.primary.protocol.Moves.Move;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Visits every state of a {@link Model} breadth first, so that the first violation comes with a
 * shortest history. It starts from a cluster at rest, in which n1 is the primary, or from a new
 * service.
 */
final class Checker {
  /** Without a fence these faults leave the old primary in place, until its speaker is back. */
  private static final Set<Fault> KEEP_THE_PRIMARY =
      EnumSet.of(Fault.RESTART, Fault.CRASH, Fault.HANG, Fault.RENAME);

  /** After these a pair has no way to tell which host may serve, or three hosts have no quorum. */
  private static final Set<Fault> NOT_OF_ONE_HOST =
      EnumSet.of(Fault.ISOLATED_PORTS, Fault.SPLIT_WITH_ROUTER);

  /**
   * A history ends at this term. Two hosts whose applications are both down take turns at starting
   * them, each time in a new term, so the search would not end otherwise.
   */
  private static final int TERM_MAX = 5;

  /** The same for the bids of one host, which may ask for the same term again and again. */
  private static final int BIDS_MAX = 4;

  /** A model that has no end for another reason fails, instead of using up the memory. */
  private static final int STATES_MAX = Integer.getInteger("max", 3_000_000);

  /**
   * The result of a search.
   *
   * @param violation empty if there is none
   */
  record Result(int states, String violation, List<String> history) {
    @Override
    public String toString() {
      return violation + ", after:\n  " + String.join("\n  ", history);
    }
  }

  private record Path(@Nullable Path before, Move move) {}

  private record Open(World world, @Nullable Path path) {}

  private final Map<Object, Integer> numbers = new HashMap<>();
  private final Set<List<Integer>> seen = new HashSet<>();
  private final Queue<Open> open = new ArrayDeque<>();

  private final @Nullable Fault first;

  private Checker(@Nullable Fault first) {
    this.first = first;
  }

  static Result check(Model model) {
    return new Checker(null).search(atRest(model));
  }

  /** Checks only the histories that begin with one fault, if all would not fit into the memory. */
  static Result check(Model model, Fault first) {
    return new Checker(first).search(atRest(model));
  }

  private static World atRest(Model model) {
    var world = new World(model);
    if (model.has(Option.NEW_SERVICE)) {
      world.hosts.forEach(host -> host.life = Life.ENDED);
      world.hosts.getFirst().writable = true;
      world.hosts.getFirst().hasClients = true;
      world.lastPrimary = 0;
      return world;
    }
    world.hosts.stream().filter(world::exists).forEach(world::startSpeaker);
    for (int ticks = 0; ticks < 5; ) {
      List<Move> prompt = new Moves(world).prompt;
      ticks += prompt.isEmpty() ? 1 : 0;
      world = (prompt.isEmpty() ? Moves.TICK : prompt.getFirst()).applyTo(world);
    }
    if (world.violation == null && world.hosts.getFirst().role() != Role.PRIMARY) {
      world.violation = "no first primary";
    }
    world.backups = world.hosts.stream().map(host -> host.stored).toList();
    return world;
  }

  private List<Integer> key(World world) {
    return world.key(it -> numbers.computeIfAbsent(it, _ -> numbers.size()));
  }

  private Result search(World start) {
    open.add(new Open(start, null));
    seen.add(key(start));
    for (Open each = open.poll(); each != null; each = open.poll()) {
      World world = each.world;
      if (world.violation != null) {
        return found(world.violation, each.path);
      }
      if (seen.size() > STATES_MAX) {
        return found("too many states", each.path);
      }
      if (world.hosts.stream().anyMatch(Checker::hasHadItsTurns)) {
        continue;
      }
      var moves = new Moves(world);
      if (moves.prompt.isEmpty()
          && visit(each, Moves.TICK).equals(key(world))
          && lacksPrimary(world, moves)) {
        return found("no single primary", each.path);
      }
      for (List<Move> some : List.of(moves.prompt, moves.repairs, moves.faults)) {
        for (Move move : some) {
          var _ = visit(each, move);
        }
      }
    }
    return new Result(seen.size(), "", List.of());
  }

  private static boolean hasHadItsTurns(ModelHost host) {
    return host.stored.promised().number() > TERM_MAX || host.tokens > BIDS_MAX;
  }

  private List<Integer> visit(Open from, Move move) {
    World next = move.applyTo(from.world);
    List<Integer> key = key(next);
    boolean wanted = first == null || next.faults == 0 || next.firstFault == first;
    if (wanted && (seen.add(key) || next.violation != null)) {
      open.add(new Open(next, new Path(from.path, move)));
    }
    return key;
  }

  /**
   * Judges a state in which nothing changes any more. There must be one primary if everything is
   * repaired, and also during a single fault of one host.
   */
  private static boolean lacksPrimary(World world, Moves moves) {
    boolean single =
        world.faults == 1
            && !NOT_OF_ONE_HOST.contains(world.firstFault)
            && !world.model.has(Option.NEW_SERVICE);
    if (world.dataIsLost || (!moves.repairs.isEmpty() && !single)) {
      return false;
    }
    long primaries =
        world.hosts.stream()
            .filter(it -> it.writable)
            .filter(it -> it.life == Life.RUNNING ? world.answers(it) : isKept(world, it))
            .count();
    return primaries != 1;
  }

  private static boolean isKept(World world, ModelHost host) {
    return host.kernelRuns() && KEEP_THE_PRIMARY.contains(world.firstFault);
  }

  private Result found(String violation, @Nullable Path end) {
    List<String> history = new ArrayList<>();
    for (Path path = end; path != null; path = path.before) {
      history.addFirst(path.move.toString());
    }
    return new Result(seen.size(), violation, history);
  }
}
