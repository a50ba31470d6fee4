package dev.starling.kube.deadnode.marks.rules;

import dev.starling.election.ServiceIp;
import dev.starling.kube.deadnode.hosts.HostProbeResult;
import dev.starling.kube.deadnode.marks.rules.SimNode.Absence;
import dev.starling.kube.deadnode.marks.rules.SimNode.Fault;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Real markers among simulated hosts, a group, an API server and kubelets. It checks each mark. */
final class Simulation {
  private record Task(long millis, long number, Runnable body) {}

  /** A mark that a speaker has sent. */
  record Sent(long millis, String by, String pod) {}

  final List<Sent> sent = new ArrayList<>();
  final List<Action.Log> log = new ArrayList<>();
  final List<String> violations = new ArrayList<>();
  final List<SimNode> nodes;
  final SimPods pods;
  boolean writes = true;
  boolean apiUp = true;
  boolean kubeletsSync = true;
  boolean controllerSyncs = true;
  WriteResult writeResult = WriteResult.MARKED;
  Set<String> denied = Set.of();

  private final SplittableRandom random;
  private final Set<Guard> guards;
  private final long originNanos;
  private final List<String> group = new ArrayList<>();
  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::millis).thenComparingLong(Task::number));
  private long millis;
  private long number;

  Simulation(long seed, int size, Set<Guard> guards) {
    this.guards = guards;
    random = new SplittableRandom(seed);
    originNanos = seed % 2 == 0 ? Long.MAX_VALUE - 100_000_000_001L : random.nextLong();
    nodes = IntStream.range(0, size).mapToObj(i -> new SimNode("n" + i)).toList();
    pods = new SimPods(nodes.stream().map(node -> node.name).toList());
  }

  long millis() {
    return millis;
  }

  long nanos() {
    return originNanos + millis * 1_000_000;
  }

  void start() {
    nodes.forEach(this::recover);
    repeat(
        300,
        () -> {
          if (controllerSyncs) {
            pods.controllerSyncs();
          }
        });
    repeat(
        10_000,
        () ->
            nodes.stream()
                .filter(node -> kubeletsSync && node.fault.hasPower())
                .forEach(node -> pods.kubeletSyncs(node.name)));
    run(15_000);
  }

  private void repeat(long period, Runnable body) {
    body.run();
    after(period, () -> repeat(period, body));
  }

  void after(long delay, Runnable body) {
    tasks.add(new Task(millis + delay, number++, body));
  }

  void run(long duration) {
    long end = millis + duration;
    while (!tasks.isEmpty() && tasks.element().millis() <= end) {
      Task task = tasks.remove();
      millis = task.millis();
      task.body().run();
    }
    millis = end;
  }

  void fail(SimNode node, Fault fault) {
    node.fault = fault;
    group.remove(node.name);
    for (SimNode other : nodes) {
      if (other.fault == Fault.NONE) {
        leaves(node.name, other, fault);
      }
      if (fault.isCut() && !other.equals(node)) {
        tell(node, new MarkerInput.Suspected(other.name, true));
      }
    }
    if (fault.isCut()) {
      install(node, List.of(node.name));
    }
  }

  /**
   * The node's port passes nothing for a while. The others evict the node after {@code
   * noticedMillis}, and it merges again only a second after the pause.
   */
  void pausePort(SimNode node, long noticedMillis, long pauseMillis) {
    node.pausedPortUntilMillis = millis + pauseMillis;
    after(noticedMillis, () -> fail(node, Fault.PORT_PAUSED));
    after(pauseMillis + 1_000, () -> recover(node));
  }

  private void leaves(String name, SimNode observer, Fault fault) {
    // The notice of a closed port may be lost on its way to the members behind the leader.
    boolean closed =
        fault.isCrash() && (group.getFirst().equals(observer.name) || random.nextBoolean());
    if (closed) {
      tell(observer, new MarkerInput.PortClosed(name));
    }
    if (fault.isCrash() || fault.isSilent()) {
      tell(observer, new MarkerInput.Suspected(name, true));
    }
    install(observer, List.copyOf(group));
  }

  /** A speaker that was only cut off keeps its state, and may become the leader by the merge. */
  void recover(SimNode node) {
    boolean merges = node.fault.isCut();
    node.fault = Fault.NONE;
    if (!merges) {
      node.marker = node.old ? null : new Marker(node.name, writes, guards);
      node.view = List.of();
      node.absences.clear();
      node.pausedUntilMillis.clear();
      for (SimNode other : nodes) {
        other.pausedUntilMillis.remove(node.name);
        tell(other, new MarkerInput.Restarted(node.name));
      }
      SortedMap<String, List<ServiceIp>> addresses = new TreeMap<>();
      nodes.forEach(each -> addresses.put(each.name, List.of(ServiceIp.of("192.0.2.1"))));
      tell(
          node,
          new MarkerInput.ScopeChanged(new Scope(addresses, SimPods.OPTED_IN, SimPods.OPTED_OUT)));
    }
    group.add(merges && random.nextBoolean() ? 0 : group.size(), node.name);
    nodes.stream()
        .filter(each -> each.fault == Fault.NONE)
        .forEach(each -> install(each, List.copyOf(group)));
  }

  void removePodOf(SimNode gone) {
    SortedMap<String, List<ServiceIp>> rest = new TreeMap<>();
    nodes.stream().filter(it -> !it.equals(gone)).forEach(it -> rest.put(it.name, List.of()));
    var scope = new Scope(rest, SimPods.OPTED_IN, SimPods.OPTED_OUT);
    nodes.forEach(it -> tell(it, new MarkerInput.ScopeChanged(scope)));
  }

  private void install(SimNode node, List<String> view) {
    node.view.stream()
        .filter(name -> !view.contains(name))
        .forEach(name -> node.absences.put(name, new Absence(millis)));
    view.forEach(node.absences::remove);
    node.view = view;
    tell(node, new MarkerInput.ViewInstalled(view));
  }

  private void tell(SimNode node, MarkerInput input) {
    Marker marker = node.marker;
    if (marker != null && node.runs()) {
      marker.accept(input, nanos());
      wake(node, 1);
    }
  }

  private void wake(SimNode node, long delay) {
    long due = millis + delay;
    if (node.dueMillis > millis && node.dueMillis <= due) {
      return;
    }
    node.dueMillis = due;
    after(
        delay,
        () -> {
          Marker marker = node.marker;
          if (node.dueMillis == due && marker != null && node.runs()) {
            marker.advance(node.authority, nanos()).forEach(action -> perform(node, action));
            wake(node, marker.restMillis(nanos()));
          }
        });
  }

  /** Delivers a result later, unless the speaker has ended. */
  private void reply(SimNode node, long delay, Supplier<MarkerInput> result) {
    Marker asker = node.marker;
    after(
        delay,
        () -> {
          if (Objects.equals(asker, node.marker)) {
            tell(node, result.get());
          }
        });
  }

  private void perform(SimNode node, Action action) {
    switch (action) {
      case Action.ProbeHost probe -> probe(node, probe);
      case Action.Ask ask -> ask(node, ask);
      case Action.ListSlices list -> reply(node, random.nextInt(5, 200), () -> list(node, list));
      case Action.Mark mark -> mark(node, mark);
      case Action.Review _ -> reply(node, 5, () -> new MarkerInput.Reviewed(apiUp ? denied : null));
      case Action.Share(NodeMarks marks) -> peers(node).forEach(peer -> share(peer, marks));
      case Action.PodEvent _ -> {}
      case Action.Log line -> {
        log.add(line);
        if (line.text().contains("gets no mark")) {
          node.pausedUntilMillis.put(line.node(), millis + 299_000);
        }
      }
    }
  }

  private void share(SimNode peer, NodeMarks marks) {
    peer.pausedUntilMillis.merge(marks.node(), millis + marks.pauseMillis(), Math::max);
    tell(peer, new MarkerInput.Shared(marks));
  }

  private List<SimNode> peers(SimNode node) {
    return nodes.stream().filter(it -> !it.equals(node) && it.runs() && node.reaches(it)).toList();
  }

  private SimNode named(String name) {
    return nodes.stream().filter(node -> node.name.equals(name)).findAny().orElseThrow();
  }

  private void probe(SimNode node, Action.ProbeHost probe) {
    SimNode target = named(probe.node());
    // The last of a probe's three requests leaves after 200 ms.
    boolean resumes = millis + 200 >= target.pausedPortUntilMillis;
    boolean path =
        node.fault == Fault.NONE
            && (!target.fault.isCut()
                || (target.fault == Fault.PORT_PAUSED && resumes)
                || (target.fault == Fault.PARTLY_CUT && node.equals(nodes.getLast())));
    boolean sends = !node.blind;
    boolean answers = sends && path && target.fault.hasPower() && !target.firewalled;
    Absence absence = node.absences.get(target.name);
    reply(
        node,
        answers ? 1 : 300 + random.nextInt(30),
        () -> {
          if (absence != null) {
            absence.sinceMillis = answers ? millis : absence.sinceMillis;
            absence.probedMillis = sends && !answers ? millis : absence.probedMillis;
          }
          Set<HostProbeResult.Way> tried = sends ? Set.of(HostProbeResult.Way.NEIGHBOUR) : Set.of();
          return new MarkerInput.Probed(
              probe, new HostProbeResult(tried, answers ? HostProbeResult.Way.NEIGHBOUR : null));
        });
  }

  private void ask(SimNode node, Action.Ask ask) {
    List<Testimony> answers = new ArrayList<>();
    long probedMillis = -1_000_000;
    for (SimNode peer : peers(node)) {
      if (!ask.probers().contains(peer.name)) {
        continue;
      }
      tell(peer, new MarkerInput.Asked(ask.node()));
      answers.add(Objects.requireNonNull(peer.marker).testimony(ask.node(), nanos()));
      Absence theirs = peer.absences.get(ask.node());
      probedMillis = Math.max(probedMillis, theirs == null ? probedMillis : theirs.probedMillis);
    }
    long confirmedMillis = probedMillis;
    Absence absence = node.absences.get(ask.node());
    reply(
        node,
        random.nextInt(1, 20),
        () -> {
          if (absence != null) {
            if (answers.contains(Testimony.ALIVE)) {
              absence.answeredPeerMillis = millis;
            }
            absence.confirmedMillis = Math.max(absence.confirmedMillis, confirmedMillis);
          }
          return new MarkerInput.Testified(ask, answers);
        });
  }

  private MarkerInput list(SimNode node, Action.ListSlices list) {
    if (!apiUp) {
      return new MarkerInput.ListFailed(list, "no answer");
    }
    List<Slice> slices = pods.slices(list.nodes());
    node.listed = list.attempt() > 0 ? slices : node.listed;
    return new MarkerInput.Listed(list, slices);
  }

  private void mark(SimNode node, Action.Mark mark) {
    sent.add(new Sent(millis, node.name, mark.pod().name()));
    check(node, mark)
        .forEach(
            (rule, holds) -> {
              if (!holds) {
                violations.add(millis + " ms, " + node.name + ", " + mark + ": " + rule);
              }
            });
    WriteResult result = apiUp ? writeResult : WriteResult.FAILED;
    if (result == WriteResult.MARKED) {
      pods.mark(mark.pod());
    }
    reply(node, random.nextInt(5, 50), () -> new MarkerInput.Written(mark, result, "why"));
  }

  private Map<String, Boolean> check(SimNode node, Action.Mark mark) {
    Absence absence = node.absences.get(mark.node());
    if (absence == null) {
      return Map.of("the node is absent", false);
    }
    List<Slice> affected =
        node.listed.stream()
            .filter(slice -> slice.endpoints().stream().anyMatch(it -> mark.pod().equals(it.pod())))
            .toList();
    Predicate<Slice> served =
        slice ->
            slice.endpoints().stream().anyMatch(it -> it.ready() && node.view.contains(it.node()));
    Map<String, Boolean> rules = new TreeMap<>();
    rules.put(
        "the leader marks", node.view.getFirst().equals(node.name) && node.authority.leader());
    rules.put("with a majority", node.authority.majority() && 2 * node.view.size() > nodes.size());
    rules.put("with a permit", node.authority.permit());
    rules.put("within a minute", millis - absence.sinceMillis <= 61_000);
    rules.put("the host answers no peer", millis - absence.answeredPeerMillis > 1_500);
    rules.put("the host would have answered", !named(mark.node()).firewalled);
    rules.put("this speaker has just probed", millis - absence.probedMillis <= 2_000);
    rules.put("another has just probed", millis - absence.confirmedMillis <= 4_000);
    rules.put("few are missing", nodes.size() - node.view.size() <= Math.max(1, nodes.size() / 3));
    rules.put("no pause", node.pausedUntilMillis.getOrDefault(mark.node(), 0L) <= millis);
    rules.put(
        "opted in", affected.stream().anyMatch(it -> SimPods.OPTED_IN.contains(it.service())));
    rules.put(
        "not opted out",
        affected.stream().noneMatch(it -> SimPods.OPTED_OUT.contains(it.service())));
    rules.put("silent for over a second", millis - absence.sinceMillis >= 1_100);
    rules.put("another endpoint serves", affected.stream().allMatch(served));
    return rules;
  }
}
