package dev.starling.core.bench;

import dev.starling.core.Cast;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.PeerMessage;
import dev.starling.core.Plan;
import dev.starling.core.ServicePlan;
import dev.starling.core.Speaker;
import dev.starling.core.health.serviceprobe.ServiceProbePlan;
import dev.starling.core.ownership.HashOrders;
import dev.starling.core.ownership.placement.Allotment;
import dev.starling.core.ownership.placement.PeerStandings;
import dev.starling.core.ownership.placement.PlacementRules;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.spread.SpreadPlan;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.Eligibility;
import dev.starling.election.ServiceIp;
import dev.starling.membership.View;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Prints the longest step of one speaker among 80, with 10,000 Services and a failback time, for
 * each kind of change. Its peers are scripted. Times are CPU time, without garbage collection.
 */
public final class StepTimes {
  private static final int NODES = 80;
  private static final int IPS = 10_000;
  private static final int ROUNDS = Integer.getInteger("rounds", 5);
  private static final long SECOND = 1_000_000_000;
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final boolean even;
  private final List<String> nodes = new ArrayList<>();
  private final List<ServicePlan> services = new ArrayList<>();
  private final Map<String, SortedMap<ServiceIp, Integer>> allotments = new HashMap<>();
  private final Map<String, Long> longestNanos = new LinkedHashMap<>();
  private final Speaker speaker =
      new Speaker(Cast.member("n0"), "n0", new Speaker.Patience(SECOND, SECOND / 5), 1, 0);
  private final Eligibility eligibility;
  private HashOrders orders = HashOrders.NONE;
  private View view;
  private String change = "start";
  private long sequence;
  private long now;

  private StepTimes(boolean even) {
    this.even = even;
    IntStream.range(0, NODES).forEach(i -> nodes.add("n" + i));
    nodes.forEach(node -> allotments.put(node, new TreeMap<>()));
    eligibility = Eligibility.alike(new TreeSet<>(nodes), Cast.setOf(Cast.ETH0));
    view = Cast.view(1, nodes.toArray(String[]::new));
    for (int i = 0; i < IPS; i++) {
      ServiceIp ip = addService();
      int peers = NODES - 1;
      allotmentOf(nodes.get(1 + i % peers)).put(ip, Allotment.FIRST + i);
      allotmentOf(nodes.get(1 + (i + 1 + i / peers % (peers - 1)) % peers))
          .put(ip, Allotment.STANDBY);
    }
  }

  public static void main(String[] arguments) {
    String row = "%-7s %-24s %9s %9s%n";
    System.out.printf(row, "SPREAD", "CHANGE", "FIRST ms", "MEDIAN ms");
    for (boolean even : List.of(true, false)) {
      var rounds = Stream.generate(() -> new StepTimes(even).run()).limit(ROUNDS).toList();
      rounds
          .getFirst()
          .forEach(
              (change, first) -> {
                long median =
                    rounds.stream().map(it -> it.get(change)).sorted().toList().get(ROUNDS / 2);
                System.out.printf(
                    row, even ? "even" : "hash", change, first / 1_000_000, median / 1_000_000);
              });
    }
  }

  private Map<String, Long> run() {
    plan(nodes);
    step(new Event.LinkSeen(Cast.link(Cast.ETH0, true, false)));
    install(nodes);
    pass(2);
    change = "this node's failback";
    pass(12);
    var owners = Objects.requireNonNull(speaker.owners()).byIp();
    int owned = Collections.frequency(owners.values(), "n0");
    if (owners.size() != IPS || (even && owned != IPS / NODES)) {
      throw new IllegalStateException("the speaker owns " + owned + " of " + owners.size());
    }
    change = "a new Service";
    addService();
    plan(nodes);
    pass(5);
    change = "a peer dies";
    Set<ServiceIp> lost = held(nodes.getLast());
    allotmentOf(nodes.getLast()).clear();
    allotments.values().forEach(allotment -> lost.forEach(ip -> allotment.replace(ip, 2 * IPS)));
    install(nodes.subList(0, NODES - 1));
    pass(2);
    change = "a peer's failback";
    install(nodes);
    describe(nodes.getLast(), false);
    pass(2);
    describe(nodes.getLast(), true);
    pass(2);
    change = "a new node";
    plan(Stream.concat(nodes.stream(), Stream.of("new")).toList());
    pass(2);
    return longestNanos;
  }

  private SortedMap<ServiceIp, Integer> allotmentOf(String node) {
    return Objects.requireNonNull(allotments.get(node));
  }

  private ServiceIp addService() {
    int i = services.size();
    ServiceIp ip = ServiceIp.of("10.1." + i / 250 + "." + (1 + i % 250));
    services.add(
        new ServicePlan(
            "s" + i,
            new TreeSet<>(List.of(ip)),
            ip,
            eligibility,
            false,
            Collections.emptySortedMap()));
    return ip;
  }

  private void plan(List<String> expected) {
    var plan = new Plan(new TreeSet<>(expected), services);
    var rules = new PlacementRules(new Preference(null, Duration.ofSeconds(5)), new TreeMap<>());
    orders = orders.next(plan, "n0");
    step(
        new Event.PlanChanged(
            plan,
            Cast.linkPolicy("n0"),
            /* asked= */ false,
            /* fromFile= */ false,
            rules,
            Map.of(),
            BgpPlan.NONE,
            Map.of(),
            orders,
            ServiceProbePlan.NONE,
            FeatureValues.NONE.with(new SpreadPlan(even))));
    step(new Event.LinksConfigured());
  }

  private void install(List<String> members) {
    view = Cast.view(++sequence, members.toArray(String[]::new));
    step(new Event.ViewInstalled(view));
    members.stream().skip(1).forEach(peer -> describe(peer, true));
  }

  private SortedSet<ServiceIp> held(String peer) {
    SortedSet<ServiceIp> held = new TreeSet<>(allotmentOf(peer).keySet());
    held.removeIf(ip -> !new Allotment(allotmentOf(peer)).has(ip));
    return held;
  }

  private void describe(String peer, boolean stable) {
    var said =
        PeerMessage.Described.ofThisRelease(
            ++sequence, view.id(), Cast.GOOD, true, new TreeSet<>());
    List<Byte> standing =
        PeerStandings.field(stable, held(peer), even ? new Allotment(allotmentOf(peer)) : null);
    var fields = Map.of(FieldCodec.LINK_REPORTS, List.of((byte) 0), FieldCodec.STANDING, standing);
    step(
        new Event.MessageReceived(
            Cast.member(peer), new PeerMessage.Extended(said, new TreeMap<>(fields))));
  }

  private void pass(int seconds) {
    for (int i = 0; i < 4 * seconds; i++) {
      now += SECOND / 4;
      do {
        now++;
        step(new Event.TimePassed());
      } while (speaker.nextDeadlineNanos() == now + 1);
    }
  }

  private void step(Event event) {
    long begin = THREADS.getCurrentThreadCpuTime();
    List<Effect> effects = speaker.step(event, now, now);
    longestNanos.merge(change, THREADS.getCurrentThreadCpuTime() - begin, Math::max);
    for (Effect effect : effects) {
      if (effect instanceof Effect.Broadcast(PeerMessage.Extended(var said, _))) {
        var applied = new PeerMessage.Applied(said.sequence());
        view.members().stream()
            .skip(1)
            .forEach(peer -> step(new Event.MessageReceived(peer, applied)));
      }
    }
  }
}
