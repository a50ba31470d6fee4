package dev.starling.sim;

import dev.starling.core.Event;
import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.Subgroups;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A model of the membership protocol: how JGroups' coordinator makes views after suspicions, joins
 * and leaves, and how groups that hear one another merge. It has the protocol's outcomes and
 * delays, not its messages.
 */
final class Groups {
  private static final long MS = 1_000_000;
  private static final long HELLO_NANOS = 50 * MS;
  private static final long LONELY_NANOS = 500 * MS;
  private static final long COLLECT_NANOS = 60 * MS;

  /** How old an echo may be that proves a path. */
  private static final long PROOF_NANOS = 1_500 * MS;

  private static final long REPLY_GAP_NANOS = 100 * MS;

  /** How long a member that is to get a view takes part in no merge. */
  private static final long OFFER_NANOS = 2_000 * MS;

  /** When a member first compares its view with others; each further round waits twice as long. */
  private static final long RELAY_NANOS = 100 * MS;

  /** How long a merge waits for the digest of a member, before it leaves that member out. */
  private static final long DIGEST_NANOS = 600 * MS;

  private static final int RELAY_ROUNDS = 4;

  /** For how many milliseconds a cold JVM is silent after its request to join. */
  ToLongFunction<SimNode> joinPauseMillis = _ -> 0;

  private final Cluster cluster;

  /** Since when each leader's merge has lacked a digest. */
  private final Map<SimNode, Long> waitingNanos = new HashMap<>();

  Groups(Cluster cluster) {
    this.cluster = cluster;
  }

  /** A new process looks for a coordinator, and makes a group of its own if none answers. */
  void start(SimNode node) {
    cluster.timeline.in(2 * MS, () -> cluster.whenAwake(node, () -> seek(node)));
    cluster.timeline.in(
        LONELY_NANOS,
        () ->
            cluster.whenAwake(
                node,
                () -> {
                  if (node.view == null) {
                    install(node, new View(new ViewId(node.id, 1), List.of(node.id), List.of()));
                  }
                }));
    hello(node);
  }

  /** Makes one view of all processes, which have just started. */
  void form() {
    var view =
        new View(
            new ViewId(cluster.nodes.getFirst().id, 1),
            cluster.nodes.stream().map(node -> node.id).toList(),
            List.of());
    for (SimNode node : cluster.nodes) {
      // A deadline at the moment of the start would count as already scheduled.
      node.detectorWakeNanos--;
      install(node, view);
    }
  }

  private void seek(SimNode node) {
    if (node.view != null) {
      return;
    }
    cluster.nodes.forEach(other -> discover(node, other));
    for (SimNode other : cluster.nodes) {
      View view = other.view;
      if (other != node
          && other.isAwake(cluster.nowNanos())
          && view != null
          && view.members().getFirst().equals(other.id)
          && cluster.faults.areConnected(node.index, other.index)) {
        cluster.wires.reliably(node, other, () -> join(node, other));
        break;
      }
    }
    cluster.timeline.in(100 * MS, () -> cluster.whenAwake(node, () -> seek(node)));
  }

  private void discover(SimNode node, SimNode other) {
    if (other.isAwake(cluster.nowNanos()) && cluster.faults.areConnected(node.index, other.index)) {
      other.detector.replacedBy(node.id).ifPresent(old -> cluster.detectors.portClosed(other, old));
    }
  }

  private void join(SimNode node, SimNode coordinator) {
    View view = Objects.requireNonNull(coordinator.view);
    if (node.view == null
        && view.members().getFirst().equals(coordinator.id)
        && !view.members().contains(node.id)) {
      List<MemberId> members = new ArrayList<>(view.members());
      members.add(node.id);
      long millis = joinPauseMillis.applyAsLong(node);
      if (millis > 0 && node.isAwake(cluster.nowNanos())) {
        cluster.pause(node.index, millis);
      }
      spread(coordinator, members, List.of());
    }
  }

  /** {@code node} has heard that {@code member} is gone; whoever is next in line acts. */
  void suspect(SimNode node, MemberId member) {
    node.suspected.add(member);
    View view = node.view;
    if (view == null || cluster.keepingViews.contains(node.index)) {
      return;
    }
    node.suspected.retainAll(view.members());
    List<MemberId> left = new ArrayList<>(view.members());
    left.removeAll(node.suspected);
    if (left.getFirst().equals(node.id) && left.size() < view.members().size()) {
      spread(node, left, List.of());
    }
  }

  /** A speaker that has handed over goes, and its coordinator makes a view without it. */
  void leave(SimNode node) {
    cluster.say(node.name + " leaves");
    View view = node.view;
    if (view != null && view.members().size() > 1) {
      List<MemberId> left = new ArrayList<>(view.members());
      left.remove(node.id);
      SimNode next = Objects.requireNonNull(cluster.node(left.getFirst()));
      cluster.wires.reliably(
          node,
          next,
          () -> {
            View current = next.view;
            if (current != null && current.members().contains(node.id)) {
              List<MemberId> members = new ArrayList<>(current.members());
              members.remove(node.id);
              spread(next, members, List.of());
            }
          });
    }
    cluster.timeline.in(
        20 * MS,
        () -> {
          node.alive = false;
          node.endedNanos = cluster.nowNanos();
        });
  }

  private void spread(SimNode coordinator, List<MemberId> members, List<List<MemberId>> groups) {
    long sequence = 0;
    for (MemberId member : members) {
      SimNode node = cluster.node(member);
      boolean known = node == coordinator || !groups.isEmpty() || !cluster.consecutiveViews;
      if (node != null && node.view != null && known) {
        sequence = Math.max(sequence, node.view.id().sequence());
      }
    }
    var view = new View(new ViewId(coordinator.id, sequence + 1), members, groups);
    for (MemberId member : members) {
      SimNode node = cluster.node(member);
      if (node != null && node != coordinator) {
        ViewId before = node.view == null ? null : node.view.id();
        boolean ignored = !view.isMerge() && hasEvicted(node, coordinator);
        if (!ignored) {
          node.awaitsView(cluster.nowNanos() + OFFER_NANOS);
        }
        cluster.wires.reliably(
            coordinator, node, ignored ? () -> {} : () -> offer(node, view, before));
      }
    }
    install(coordinator, view);
  }

  /* Such a member ignores the coordinator's views, unless their merged view is on its way. */
  private boolean hasEvicted(SimNode node, SimNode coordinator) {
    View last = Objects.requireNonNull(coordinator.view);
    boolean merging =
        last.isMerge()
            && last.members().contains(node.id)
            && node.isAwaitingView(cluster.nowNanos());
    return !merging && node.view != null && !node.view.members().contains(coordinator.id);
  }

  /* A view is taken from one's own coordinator; a merged one, if it merges what one still has. */
  private void offer(SimNode node, View view, @Nullable ViewId before) {
    View current = node.view;
    node.gotView();
    boolean fits =
        current == null
            || (view.isMerge()
                ? current.id().equals(before)
                : current.members().contains(view.id().creator()));
    if (fits) {
      install(node, view);
    }
  }

  private void install(SimNode node, View view) {
    View current = node.view;
    if (current != null && current.id().sequence() >= view.id().sequence()) {
      return;
    }
    node.view = view;
    waitingNanos.remove(node);
    node.suspected.retainAll(view.members());
    cluster.say(node.name + " view " + view.id().sequence() + " " + view.members());
    scheduleRelay(node, view, 0);
    cluster.detectors.readBatch(node);
    // The detector has it first, the speaker's queue gets it in order.
    cluster.timeline.in(0, () -> cluster.whenAwake(node, () -> take(node, view)));
    cluster.detectors.perform(
        node,
        node.detector.viewInstalled(
            view.members(), view.id().sequence(), view.isMerge(), cluster.nowNanos()));
  }

  /* Only an exchange that brings a view is modelled, so the other histories draw no numbers. */
  private void relay(SimNode node, View view, int round) {
    List<MemberId> ring = view.members().subList(1, view.members().size());
    int self = ring.indexOf(node.id);
    int others = ring.size() - 1;
    if (self < 0 || !view.equals(node.view)) {
      return;
    }
    for (int i = 0; i < Math.min(others, 2); i++) {
      SimNode to = cluster.node(ring.get((self + 1 + (2 * round + i) % others) % ring.size()));
      if (to != null && continues(to, node, view) && cluster.faults.passes(node.index, to.index)) {
        Runnable reply = () -> cluster.wires.reliably(node, to, () -> takeRelayed(to, node, view));
        cluster.whenAwake(to, () -> cluster.wires.unreliably(to, node, reply));
      }
    }
    scheduleRelay(node, view, round + 1);
  }

  private void scheduleRelay(SimNode node, View view, int round) {
    if (round < RELAY_ROUNDS) {
      cluster.timeline.in(
          RELAY_NANOS << round, () -> cluster.whenAwake(node, () -> relay(node, view, round)));
    }
  }

  private void takeRelayed(SimNode node, SimNode from, View view) {
    if (continues(node, from, view)) {
      node.gotView();
      install(node, view);
    }
  }

  private static boolean continues(SimNode node, SimNode from, View next) {
    View current = node.view;
    return current != null
        && current.id().sequence() < next.id().sequence()
        && (next.isMerge()
            ? next.subgroups().stream()
                .anyMatch(group -> Set.copyOf(group).equals(Set.copyOf(current.members())))
            : current.members().containsAll(List.of(from.id, next.id().creator())));
  }

  private void take(SimNode node, View view) {
    node.speakersView = view;
    cluster.step(node, new Event.ViewInstalled(view));
  }

  private void hello(SimNode node) {
    if (!node.alive) {
      return;
    }
    cluster.nodes.forEach(other -> discover(node, other));
    cluster.timeline.in(
        HELLO_NANOS,
        () ->
            cluster.whenAwake(
                node,
                () -> {
                  helloNow(node);
                  hello(node);
                }));
  }

  /** Greets every node whose speaker is not in the view. */
  void helloNow(SimNode node) {
    View view = node.view;
    if (view == null) {
      return;
    }
    for (SimNode other : cluster.nodes) {
      if (other != node && !view.members().contains(other.id)) {
        greet(node, other, view);
      }
    }
  }

  /* Only who has echoed a late word of ours is heard: the path carries both ways. */
  private void greet(SimNode from, SimNode to, View view) {
    long sentNanos = cluster.nowNanos();
    Long echo = from.greetedNanos.get(to.id);
    cluster.wires.unreliably(
        from,
        to,
        () -> {
          View theirs = to.view;
          if (theirs == null || theirs.id().equals(view.id())) {
            return;
          }
          long now = cluster.nowNanos();
          to.greetedNanos.put(from.id, sentNanos);
          Long replied = to.repliedNanos.get(from.id);
          if (replied == null || now - replied >= REPLY_GAP_NANOS) {
            to.repliedNanos.put(from.id, now);
            greet(to, from, theirs);
          }
          if (echo != null && now - echo <= PROOF_NANOS) {
            hear(to, from, view);
            prepareMerge(to);
          }
        });
  }

  private void hear(SimNode node, SimNode from, View theirs) {
    View mine = node.view;
    if (mine != null && !mine.members().contains(from.id)) {
      cluster.step(
          node,
          new Event.OutsiderHeard(
              new Membership.Outsider(from.id, theirs.id(), theirs.members().size())));
    }
  }

  private void prepareMerge(SimNode node) {
    if (node.mergeQuietUntilNanos - cluster.nowNanos() > 0) {
      return;
    }
    node.mergeQuietUntilNanos = cluster.nowNanos() + COLLECT_NANOS + 40 * MS;
    cluster.timeline.in(COLLECT_NANOS, () -> cluster.whenAwake(node, () -> merge(node)));
  }

  /*
   * The lowest of those that can all hear it leads; groups are whoever shares a view now. Who is
   * to get a view takes part in none.
   */
  private void merge(SimNode leader) {
    if (leader.view == null) {
      return;
    }
    long sinceNanos = Objects.requireNonNullElse(waitingNanos.remove(leader), cluster.nowNanos());
    NavigableSet<MemberId> reachable = new TreeSet<>();
    Map<ViewId, List<MemberId>> groups = new LinkedHashMap<>();
    for (SimNode node : cluster.nodes) {
      boolean reached = node == leader || cluster.faults.areConnected(leader.index, node.index);
      View view = node.view;
      boolean settled = !node.isAwaitingView(cluster.nowNanos());
      if (reached && settled && view != null && node.isAwake(cluster.nowNanos())) {
        reachable.add(node.id);
        groups.computeIfAbsent(view.id(), _ -> new ArrayList<>()).add(node.id);
      }
    }
    if (groups.size() < 2 || !reachable.first().equals(leader.id)) {
      return;
    }
    List<Subgroups.Merged> views = new ArrayList<>();
    boolean partial = false;
    for (List<MemberId> group : groups.values()) {
      SimNode first = Objects.requireNonNull(cluster.node(group.getFirst()));
      View view = Objects.requireNonNull(first.view);
      views.add(new Subgroups.Merged(view.id().sequence(), view.members()));
      // A member that has just died sends no digest either.
      partial |= view.members().stream().map(cluster::node).anyMatch(it -> it == null || !it.alive);
      for (SimNode missing : missingFrom(group, view)) {
        // The model waits for a path from the leader, where JGroups needs one within the group.
        if (missing.isAwake(cluster.nowNanos())
            && cluster.faults.areConnected(first.index, missing.index)) {
          return;
        }
        partial = true;
      }
    }
    if (partial && cluster.nowNanos() - sinceNanos < DIGEST_NANOS) {
      waitingNanos.put(leader, sinceNanos);
      return;
    }
    spread(
        leader,
        new ArrayList<>(reachable),
        partial ? Subgroups.of(views, reachable::contains) : List.copyOf(groups.values()));
  }

  /** Merges only these speakers, as if the digests of all others were lost. */
  void mergeOnly(List<SimNode> nodes) {
    List<MemberId> members = nodes.stream().map(node -> node.id).sorted().toList();
    List<Subgroups.Merged> views =
        nodes.stream()
            .map(node -> Objects.requireNonNull(node.view))
            .distinct()
            .map(view -> new Subgroups.Merged(view.id().sequence(), view.members()))
            .toList();
    spread(
        Objects.requireNonNull(cluster.node(members.getFirst())),
        members,
        Subgroups.of(views, members::contains));
  }

  private List<SimNode> missingFrom(List<MemberId> group, View view) {
    return cluster.nodes.stream()
        .filter(node -> node.alive && view.equals(node.view) && !group.contains(node.id))
        .toList();
  }
}
