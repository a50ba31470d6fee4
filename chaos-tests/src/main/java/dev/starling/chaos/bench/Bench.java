package dev.starling.chaos.bench;

import static java.util.Objects.requireNonNull;

import dev.starling.chaos.bench.Bed.Purpose;
import dev.starling.chaos.netns.BusyLoops;
import dev.starling.chaos.netns.Disturbance;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Remains;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The course of a bench. In each round every product gets each fault once, one product at a time
 * and in a network of its own, so that the noise of the machine hits all alike; the next round
 * begins with another product. One at a time in a JVM; closing it leaves nothing behind.
 */
public final class Bench implements AutoCloseable {
  private static final int MAX_DELAY_MILLIS = 1_000;
  private static final int MAX_CHECK_MILLIS = 2_000;
  private static final int IDLE_SECONDS = 30;
  private static final int FAILURES_LIMIT = 10;
  private static final int BED_ATTEMPTS = 2;

  /** A host spends its budget of ICMP errors while its daemon is down, as in the last fault. */
  private static final int ICMP_RECOVERY_MILLIS = 3_000;

  /** The client remembers ten minutes of probes. */
  private static final double PART_MINUTES = 5;

  /** A planned end and the return from it belong together. */
  private static final List<List<BenchFault>> CYCLES =
      List.of(
          List.of(BenchFault.KILL),
          List.of(BenchFault.POWEROFF),
          List.of(BenchFault.CUT),
          List.of(BenchFault.FREEZE),
          List.of(BenchFault.ONEWAY),
          List.of(BenchFault.SIGTERM, BenchFault.RETURN));

  private final Path home;
  private final Plan plan;
  private final List<Product> products;
  private final Consumer<String> say;
  private final String prefix = "stl" + ProcessHandle.current().pid();
  private final Remains remains;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final AtomicInteger bedsMade = new AtomicInteger();
  private final List<Bed> beds = new CopyOnWriteArrayList<>();
  private final SortedMap<String, String> versions = new TreeMap<>();
  private final List<Sample> samples = new CopyOnWriteArrayList<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final List<Cost> costs = new CopyOnWriteArrayList<>();
  private final List<Strain> strains = new CopyOnWriteArrayList<>();
  private final List<Resets> stalls = new CopyOnWriteArrayList<>();
  private final List<Resets> rollouts = new CopyOnWriteArrayList<>();
  private final List<ColdStart> starts = new CopyOnWriteArrayList<>();
  private final List<ConnectionTrial.Count> counts = new CopyOnWriteArrayList<>();
  private final List<NeedlessMoves> needlessMoves = new CopyOnWriteArrayList<>();
  private final SequencedMap<String, String> titles = new LinkedHashMap<>();
  private volatile String ip;
  private volatile Duration steadyLimit = Steady.LIMIT;
  private volatile @Nullable Path logs;
  private volatile boolean stopped;

  /**
   * Sees to it that every product can run here; none runs yet.
   *
   * @param home the project's folder
   * @param nodes how many, 2 to 9
   * @param say is told what happens, line by line
   * @throws LabException if a product cannot run here
   */
  public Bench(Path home, int nodes, List<Product> products, Consumer<String> say) {
    this.home = home;
    this.plan = Plan.of(nodes);
    this.ip = plan.ipv4();
    this.products = List.copyOf(products);
    this.say = say;
    this.remains = Remains.of(home, prefix);
    try {
      for (Product product : products) {
        product.prove(home);
        versions.put(product.name(), product.version(home));
        if (!product.isBaseline()) {
          titles.put(product.name(), product.title(home));
        }
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Gives the beds from now on an IPv6 service IP in place of the IPv4 one. */
  void useIpv6() {
    ip = plan.ipv6();
  }

  /** Keeps what the products print from now on, as files in {@code folder}, which exists. */
  public void keepLogs(Path folder) {
    logs = folder;
  }

  /** One round: each of {@code faults} once with each product. */
  public void round(int round, Set<BenchFault> faults) {
    for (int i = 0; i < products.size(); i++) {
      Product product = products.get((round - 1 + i) % products.size());
      session(product, round, CYCLES, faults, false);
      // A bed of its own keeps the cost of the health check out of all other figures.
      if (faults.contains(BenchFault.APP) && product.hasChecks(home)) {
        session(product, round, List.of(List.of(BenchFault.APP)), faults, true);
      }
      session(product, round, List.of(List.of(BenchFault.FIRSTCUT)), faults, false);
    }
  }

  /** Waits no longer than {@code limit} for a bed to become steady. */
  void limitWaits(Duration limit) {
    steadyLimit = limit;
  }

  /**
   * Rounds of {@code faults} with one product in one bed: at least one, and then as many as fit
   * into {@code time}, up to {@code runs}. Two failures end the series, but not the bench.
   */
  void series(Product product, Set<BenchFault> faults, int runs, Duration time) {
    long end = System.nanoTime() + time.toNanos();
    List<List<BenchFault>> cycles =
        CYCLES.stream().filter(cycle -> cycle.stream().anyMatch(faults::contains)).toList();
    int round = 1;
    long roundNanos = 0;
    for (int failed = 0; failed < BED_ATTEMPTS && round <= runs; failed++) {
      @Nullable Bed bed = null;
      try {
        bed = start(product, Purpose.PLAIN);
        do {
          long began = System.nanoTime();
          for (List<BenchFault> cycle : cycles) {
            cycle(bed, product, round, cycle, faults);
          }
          roundNanos = System.nanoTime() - began;
        } while (++round <= runs && System.nanoTime() + roundNanos - end < 0);
        return;
      } catch (RuntimeException e) {
        note(product.name() + ", round " + round++, e);
      } finally {
        if (bed != null) {
          remove(bed);
        }
      }
      if (System.nanoTime() + roundNanos - end >= 0) {
        return;
      }
    }
  }

  /**
   * Measures the products in beds that stand side by side: what each takes when idle, and then the
   * other parts of {@code course}. Each {@linkplain Product#isSensitive sensitive} one has the
   * cores to itself. A product that fails is noted and left out from then on.
   *
   * @param meanwhile jobs that run at the same time during the rest, and end before the idle time
   * @param save is called after each part
   */
  void sideBySide(SideBySide course, List<Runnable> meanwhile, Runnable save) {
    SequencedMap<String, Bed> all = new LinkedHashMap<>();
    try {
      List<Product> sensitive = products.stream().filter(it -> it.isSensitive(home)).toList();
      List<Product> others = products.stream().filter(it -> !sensitive.contains(it)).toList();
      for (Product each : sensitive) {
        all.putAll(shift(List.of(each), course, List.of(), save));
      }
      if (!others.isEmpty()) {
        all.putAll(shift(others, course, meanwhile, save));
      }
      // API servers take CPU time. So the products that need one come first, and their beds go.
      for (boolean beside : List.of(true, false)) {
        Map<String, Bed> group = new LinkedHashMap<>(all);
        group.values().removeIf(bed -> bed.hasBeside() != beside);
        for (int run = 1; run <= course.firstCuts(); run++) {
          firstCuts(group, run);
          save.run();
        }
        group.values().forEach(this::remove);
      }
    } finally {
      all.values().forEach(this::remove);
    }
  }

  /**
   * Takes some products through the course at the same time, and returns their beds, in which no
   * daemon runs.
   */
  private Map<String, Bed> shift(
      List<Product> group, SideBySide course, List<Runnable> meanwhile, Runnable save) {
    SequencedMap<String, Bed> all = rest(group, course.restMinutes(), meanwhile);
    idle(all);
    save.run();
    if (course.loadMinutes() > 0 && !all.isEmpty()) {
      fullLoad(all, course.loadMinutes());
      save.run();
    }
    Map<String, Bed> tried = new LinkedHashMap<>(all);
    tried.keySet().retainAll(course.withResets().stream().map(Product::name).toList());
    tried.forEach((product, bed) -> attempt(product + ", stall", () -> stall(product, bed)));
    tried.forEach((product, bed) -> attempt(product + ", rollout", () -> rollout(product, bed)));
    save.run();
    all.forEach((product, bed) -> attempt(product + ", stop", bed.installation()::killAll));
    return all;
  }

  /** Returns a new bed of each product, once the rest and the jobs are over. */
  private SequencedMap<String, Bed> rest(
      List<Product> group, double restMinutes, List<Runnable> meanwhile) {
    SequencedMap<String, Bed> all = new LinkedHashMap<>();
    for (Product product : group) {
      String name = product.name();
      for (int tries = 0; tries < BED_ATTEMPTS && !all.containsKey(name); tries++) {
        attempt(name + ", set-up", () -> all.put(name, hushed(start(product, Purpose.PLAIN))));
      }
    }
    say.accept(
        String.format(
            Locale.ROOT,
            "Idle: %s, %d s after %.1f minutes of rest",
            String.join(", ", all.keySet()),
            IDLE_SECONDS,
            restMinutes));
    try (ExecutorService jobs = Executors.newCachedThreadPool()) {
      meanwhile.forEach(jobs::execute);
      Patience.pause(Headline.minutes(restMinutes).toMillis());
    }
    return all;
  }

  private void record(List<Resets> list, Resets resets, String event) {
    list.add(resets);
    say.accept(ResultsText.line(resets, event));
  }

  /** A failure of {@code trials} is noted, and ends only them. */
  private void inNewBed(Product product, Purpose purpose, String what, Consumer<Bed> trials) {
    attempt(
        product.name() + ", " + what,
        () -> {
          Bed bed = start(product, purpose);
          try {
            trials.accept(bed);
          } finally {
            remove(bed);
          }
        });
  }

  /** Runs each trial of open connections once, in a new bed. A failure ends only this product's. */
  void connections(Product product, Purpose purpose) {
    inNewBed(
        product,
        purpose,
        "connections",
        bed -> {
          for (ConnectionTrial trial : ConnectionTrial.values()) {
            ConnectionTrial.Count count = trial.run(bed, product.name());
            counts.add(count);
            say.accept(
                "  %-65s%4s of %s".formatted(trial.title, count.count(), count.connections()));
          }
        });
  }

  /** Runs each disturbance {@code runs} times, in a new bed. A failure ends only this product's. */
  void disturbances(Product product, int runs) {
    inNewBed(
        product,
        Purpose.PLAIN,
        "disturbances",
        bed -> {
          for (Disturbance each : Disturbance.values()) {
            NeedlessMoves count = NeedlessMoves.measure(bed, product.name(), each, runs);
            needlessMoves.add(count);
            say.accept(
                "  %-72s%3s of %s".formatted(NeedlessMoves.title(each), count.moved(), runs));
          }
        });
  }

  List<NeedlessMoves> needlessMoves() {
    return List.copyOf(needlessMoves);
  }

  List<ConnectionTrial.Count> connectionCounts() {
    return List.copyOf(counts);
  }

  /** Everything measured so far. */
  public Results results() {
    return new Results(
        Machine.describe(),
        plan.nodes().size(),
        products.stream().map(Product::name).toList(),
        new TreeMap<>(versions),
        samples,
        failures,
        costs,
        strains,
        stalls,
        rollouts,
        starts);
  }

  /** The heading of each product that gets a column, in the order of the products. */
  SequencedMap<String, String> titles() {
    return new LinkedHashMap<>(titles);
  }

  /** Begins nothing new from now on; what is under way fails, and is not noted as a failure. */
  public void stop() {
    stopped = true;
  }

  /** Ends everything and leaves nothing behind. Idempotent. */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      try {
        beds.forEach(this::remove);
      } finally {
        remains.close();
      }
    }
  }

  private void session(
      Product product,
      int round,
      List<List<BenchFault>> cycles,
      Set<BenchFault> faults,
      boolean checked) {
    @Nullable Bed bed = null;
    try {
      for (List<BenchFault> cycle : cycles) {
        if (cycle.stream().noneMatch(faults::contains)) {
          continue;
        }
        try {
          if (bed == null) {
            bed = start(product, checked ? Purpose.CHECKS : Purpose.PLAIN);
          }
          cycle(bed, product, round, cycle, faults);
        } catch (LabException e) {
          note(product.name() + " " + cycle.getFirst().word() + ", round " + round, e);
          if (failures.size() >= FAILURES_LIMIT) {
            throw new LabException("too much could not be measured; giving up");
          }
          if (bed != null) {
            remove(bed);
            bed = null;
          }
        }
      }
    } finally {
      if (bed != null) {
        remove(bed);
      }
    }
  }

  private void cycle(
      Bed bed, Product product, int round, List<BenchFault> cycle, Set<BenchFault> faults) {
    Trial trial = new Trial(bed, product.name(), round);
    for (BenchFault fault : cycle) {
      if (fault == BenchFault.KILL && bed.holds()) {
        Patience.pause(ICMP_RECOVERY_MILLIS);
      }
      Sample sample = trial.run(fault, delayMillis(round, fault));
      if (faults.contains(fault)) {
        samples.add(sample);
        say.accept(ResultsText.line(sample));
      }
    }
  }

  /**
   * The same for all products, and evenly spread over the longest interval between two signs of
   * life of any: so that no fault always strikes just after one. A return strikes nobody.
   */
  private static long delayMillis(int round, BenchFault fault) {
    int longest = fault == BenchFault.APP ? MAX_CHECK_MILLIS : MAX_DELAY_MILLIS;
    return fault == BenchFault.RETURN
        ? 0
        : new SplittableRandom(1_000L * round + fault.word().hashCode()).nextInt(longest);
  }

  private Bed start(Product product, Purpose purpose) {
    checkOpen();
    int number = bedsMade.incrementAndGet();
    Path folder = remains.folder().resolve("bed" + number);
    Bed bed = new Bed(product, home, plan, ip, prefix + "-" + number, folder, purpose, steadyLimit);
    beds.add(bed);
    try {
      // Stopped meanwhile: nobody else knows of this bed.
      checkOpen();
      bed.installation().startAll();
      Steady.awaitAfterStart(bed);
    } catch (RuntimeException e) {
      remove(bed);
      throw e;
    }
    return bed;
  }

  private static Bed hushed(Bed bed) {
    bed.hush();
    return bed;
  }

  private void checkOpen() {
    if (stopped || closed.get()) {
      throw new LabException("the bench is being stopped");
    }
  }

  private void remove(Bed bed) {
    Path kept = logs;
    if (kept != null) {
      bed.keepLogs(kept);
    }
    bed.close();
    beds.remove(bed);
  }

  private void note(String what, RuntimeException reason) {
    checkOpen();
    String note = what + ": " + (reason instanceof LabException ? reason.getMessage() : reason);
    failures.add(note);
    say.accept("not measured: " + note);
  }

  /** Does {@code step} with each bed, and removes the bed of a product with which it fails. */
  private void each(Map<String, Bed> all, String what, BiConsumer<String, Bed> step) {
    for (Map.Entry<String, Bed> entry : new LinkedHashMap<>(all).entrySet()) {
      Runnable checked =
          () -> {
            entry.getValue().installation().checkAlive();
            step.accept(entry.getKey(), entry.getValue());
          };
      if (!attempt(entry.getKey() + ", " + what, checked)) {
        all.remove(entry.getKey());
        remove(entry.getValue());
      }
    }
  }

  /** Runs {@code step}, and notes its failure, so that one cell cannot end the bench. */
  private boolean attempt(String what, Runnable step) {
    try {
      step.run();
      return true;
    } catch (RuntimeException e) {
      note(what, e);
      return false;
    }
  }

  private void idle(Map<String, Bed> all) {
    Map<String, CostMeter> meters = new HashMap<>();
    each(all, "idle", (product, bed) -> meters.put(product, new CostMeter(bed, product)));
    Patience.pause(IDLE_SECONDS * 1_000L);
    each(all, "idle", (product, _) -> costs.add(requireNonNull(meters.get(product)).finish()));
  }

  private void stall(String product, Bed bed) {
    try {
      bed.probe();
      bed.inquire();
      Steady.await(bed);
      record(stalls, Resets.byStall(bed, product), "stall");
    } finally {
      bed.hush();
    }
  }

  private void rollout(String product, Bed bed) {
    try {
      bed.probe();
      bed.inquire();
      Steady.await(bed);
      record(rollouts, Resets.byRollout(bed, product), "rollout");
    } finally {
      bed.hush();
    }
  }

  /** Starts one product at a time, and cuts its owner's power. No daemon runs before or after. */
  private void firstCuts(Map<String, Bed> all, int run) {
    for (Map.Entry<String, Bed> entry : all.entrySet()) {
      String product = entry.getKey();
      Bed bed = entry.getValue();
      attempt(product + ", first cut " + run, () -> firstCut(product, bed, run));
    }
  }

  private void firstCut(String product, Bed bed, int run) {
    try {
      ColdStart start = ColdStart.measure(bed, product);
      starts.add(start);
      say.accept(ResultsText.line(start));
      bed.probe();
      Steady.awaitAfterStart(bed);
      BenchFault fault = BenchFault.FIRSTCUT;
      Sample sample = new Trial(bed, product, run).run(fault, delayMillis(run, fault));
      samples.add(sample);
      say.accept(ResultsText.line(sample));
    } finally {
      bed.hush();
      bed.installation().killAll();
      bed.network().heal();
    }
  }

  private void fullLoad(SequencedMap<String, Bed> all, double minutes) {
    int loops = BusyLoops.count();
    say.accept(
        String.format(
            Locale.ROOT,
            "Full load: %s, %d busy loops, %.1f minutes",
            String.join(", ", all.keySet()),
            loops,
            minutes));
    all.values().forEach(Bed::probe);
    Map<String, Strain> seen = new HashMap<>();
    try (BusyLoops _ = new BusyLoops(all.sequencedValues().getFirst().network().client())) {
      for (double left = minutes; left > 0; left -= PART_MINUTES) {
        watch(all, seen, Math.min(left, PART_MINUTES));
      }
    }
    each(all, "full load", (product, _) -> strains.add(requireNonNull(seen.get(product))));
    all.values().forEach(Bed::hush);
  }

  /** Adds what happens in the next minutes: the observers do not remember a whole hour. */
  private void watch(Map<String, Bed> all, Map<String, Strain> strained, double minutes) {
    long start = System.nanoTime();
    Patience.pause(Headline.minutes(minutes).toMillis());
    long end = System.nanoTime();
    Patience.pause(500);
    all.forEach(
        (product, bed) -> {
          Sightings seen = bed.since(start);
          Strain before = strained.getOrDefault(product, Strain.none(product, BusyLoops.count()));
          strained.put(
              product,
              before.and(
                  minutes,
                  seen.departuresFrom(plan.firstOwner(), start, end),
                  seen.sent(start, end),
                  seen.lost(start, end)));
        });
  }
}
