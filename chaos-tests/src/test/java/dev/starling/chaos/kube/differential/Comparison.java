package dev.starling.chaos.kube.differential;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Patience;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Gives histories to both allocators, and compares the results of every step. */
final class Comparison {
  /** After this many steps, Starling has to write the pools' status without a prompt. */
  private static final int STEPS_PER_UNPROMPTED_STATUS = 20;

  private static final int LAST_STEPS_SHOWN = 6;
  private static final int TRIES_MAX = 3;

  private final Side metalLb;
  private final Side starling;
  private final Map<String, Integer> reached = new TreeMap<>();
  private final List<String> steps = new ArrayList<>();
  private World world = World.EMPTY;
  private Observed agreed = Observed.EMPTY;
  private Observed ours = Observed.EMPTY;
  private Observed theirs = Observed.EMPTY;

  Comparison(Side metalLb, Side starling) {
    this.metalLb = metalLb;
    this.starling = starling;
  }

  /** Returns how often each {@link Rule} and {@link Departure} was reached, by name. */
  Map<String, Integer> reached() {
    return reached;
  }

  /** Runs a random history; see {@link Generator#Generator}. */
  void runRandom(long seed, int length, int stepsPerDelay) {
    Generator generator = new Generator(seed, stepsPerDelay, metalLb.hasClass());
    UnaryOperator<World> next = current -> generator.next(current, agreed);
    run("seed " + seed, Collections.nCopies(length, next));
  }

  /** Runs a random history; see {@link Generator#nextWithLabels}. */
  void runWithLabels(long seed, int length, int stepsPerDelay) {
    Generator generator = new Generator(seed, stepsPerDelay, metalLb.hasClass());
    UnaryOperator<World> next = current -> generator.nextWithLabels(current, agreed);
    run("labels, seed " + seed, Collections.nCopies(length, next));
  }

  /** Runs a history from an empty cluster, and empties the cluster again. */
  void run(String name, List<UnaryOperator<World>> history) {
    steps.clear();
    try {
      history.forEach(change -> step(change.apply(world)));
      step(new World(new TreeMap<>(), world.pools(), world.greenTeam()));
      step(World.EMPTY);
    } catch (LabException e) {
      var last = steps.subList(Math.max(0, steps.size() - LAST_STEPS_SHOWN), steps.size());
      throw new AssertionError(
          "%s: %s%nlast steps:%n%s%nbefore the last: %s%n%s"
              .formatted(name, e.getMessage(), String.join("\n", last), agreed, world),
          e);
    }
  }

  private void step(World next) {
    World before = world;
    steps.add(steps.size() + ": " + before.describeStepTo(next));
    write(next);
    // MetalLB may repeat a failed write after the barrier has passed.
    for (int tries = 1; !compare(before); tries++) {
      if (tries == TRIES_MAX) {
        throw new LabException("MetalLB's assignments keep changing");
      }
    }
    agreed = ours;
  }

  /** Returns false if MetalLB's assignments have changed during the comparison. */
  private boolean compare(World before) {
    Patience.await(
        "both allocators have made the same assignments",
        Side.LIMIT,
        () -> readAssignments() && differing().allMatch(each -> isExplained(each, before)),
        this::describeDifferences);
    List<ServiceDraft> departed = differing().toList();
    for (ServiceDraft service : world.services().values()) {
      Transition transition = transition(service, before);
      if (departed.contains(service)) {
        departure(transition).ifPresent(this::count);
      } else {
        Stream.of(Rule.values()).filter(rule -> rule.isShownBy(transition)).forEach(this::count);
      }
    }
    if (!departed.isEmpty()) {
      remove(departed, before);
    }
    comparePoolStatus();
    return !hasMetalLbChanged();
  }

  private boolean hasMetalLbChanged() {
    return !new Observed(metalLb.assignments()).equals(theirs);
  }

  private void write(World next) {
    boolean poolsChanged = !next.pools().equals(world.pools());
    world = next;
    // MetalLB does not retry a waiting Service after every change that frees an IP, so its barrier
    // always changes a pool. Starling gets no such help.
    var other =
        CompletableFuture.runAsync(
            () -> {
              metalLb.write(next);
              metalLb.awaitPoolsAndServices();
              if (poolsChanged) {
                // The first barrier may pass in the middle of MetalLB's review of all Services.
                metalLb.awaitServices();
              }
            });
    starling.write(next);
    if (poolsChanged) {
      starling.awaitPoolsAndServices();
    } else {
      starling.awaitServices();
    }
    other.join();
  }

  /** Deletes the Services on which the allocators differ, so that the history can go on. */
  private void remove(List<ServiceDraft> departed, World before) {
    World rest = world;
    for (ServiceDraft service : departed) {
      rest = rest.without(service);
    }
    steps.add("after a departure: " + world.describeStepTo(rest));
    write(rest);
    Patience.await(
        "the other Services have the same assignments",
        Side.LIMIT,
        () -> readAssignments() && differing().allMatch(each -> isExplained(each, before)),
        this::describeDifferences);
    // MetalLB may repeat a failed write of the same step only now.
    List<ServiceDraft> late = differing().toList();
    if (!late.isEmpty()) {
      remove(late, before);
    }
  }

  private void comparePoolStatus() {
    if (steps.size() % STEPS_PER_UNPROMPTED_STATUS != 0 && !hasSamePoolStatus()) {
      starling.touchPools();
    }
    Patience.await(
        "each pool has the same status",
        Side.LIMIT,
        () -> hasSamePoolStatus() || hasMetalLbChanged(),
        () ->
            "MetalLB "
                + metalLb.poolStatus()
                + ", Starling "
                + starling.poolStatus()
                + "; "
                + ours);
  }

  private boolean hasSamePoolStatus() {
    return metalLb.poolStatus().equals(starling.poolStatus());
  }

  private boolean readAssignments() {
    theirs = new Observed(metalLb.assignments());
    ours = new Observed(starling.assignments());
    return ours.services().keySet().equals(theirs.services().keySet());
  }

  private Stream<ServiceDraft> differing() {
    return world.services().values().stream()
        .filter(service -> !ours.of(service.name()).equals(theirs.of(service.name())));
  }

  private boolean isExplained(ServiceDraft service, World before) {
    Transition transition = transition(service, before);
    return departure(transition).isPresent() || waitedForKeptAddress(transition, before);
  }

  /** Whether MetalLB gave a waiting Service the IP that another keeps with Starling. */
  private boolean waitedForKeptAddress(Transition waiting, World before) {
    List<String> given = theirs.ipsOf(waiting.service());
    return !waiting.isWritten()
        && waiting.has().equals(waiting.had())
        && differing()
            .map(other -> transition(other, before))
            .filter(other -> departure(other).isPresent())
            .anyMatch(
                other ->
                    given.stream()
                        .anyMatch(ip -> other.had().contains(ip) && other.has().contains(ip)));
  }

  private Optional<Departure> departure(Transition transition) {
    return Stream.of(Departure.values())
        .filter(each -> each.explains(transition, theirs.of(transition.service().name())))
        .findFirst();
  }

  private Transition transition(ServiceDraft service, World before) {
    return new Transition(service, before, world, agreed, ours);
  }

  private void count(Enum<?> what) {
    reached.merge(what.name(), 1, Integer::sum);
  }

  private String describeDifferences() {
    return differing()
        .map(ServiceDraft::name)
        .map(name -> name + ": MetalLB " + theirs.of(name) + ", Starling " + ours.of(name))
        .toList()
        .toString();
  }
}
