package dev.starling.core.cluster;

import dev.starling.membership.MemberId;
import dev.starling.membership.Observers;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The latest views of this speaker, and how far a quorum has confirmed them without a gap. That run
 * of views is the <i>chain</i>. A member confirms a view by sending a description in it.
 *
 * <p>{@link UniqueGuard} lets a unique IP move only when the lease of its last owner has ended, so
 * it must know every node that may be that owner. Suppose that n1 is cut off in view 4, and merges
 * in view 7. Meanwhile the majority may have given the IP to n2 in view 5, and evicted n2 in view
 * 6. n1 has never seen n2 leave, so it would wait for nobody, and answer beside n2. The gap in the
 * chain tells n1 that it must wait for all leases. See {@code UniqueAttackSimTest}.
 *
 * <p><b>Why the chain is safe.</b> A member installs views in the order of their sequence numbers,
 * and at most one with each number. So at most one view with a number is confirmed by a quorum. A
 * view continues the chain if it has the next number and a quorum has confirmed it. A merge skips
 * numbers; it continues the chain if the confirming quorum comes from this speaker's subgroup,
 * because that quorum took part in no view between.
 *
 * <p>While the chain is unbroken, this speaker has been in every view that had a quorum, and knows
 * every member that has left. A member that left can never continue its own chain.
 */
final class ViewChain {
  /** The most installed views that are kept, and the most future views with confirmations. */
  private static final int VIEWS_MAX = 32;

  /** One installed view. */
  static final class Link {
    final View view;
    final int observerLimit;

    /** Whether the members relay quorum leases, because they do not all observe one another. */
    final boolean relayed;

    /** When each member's first description in this view arrived. */
    final Map<MemberId, Long> confirmedNanos;

    private final Observers observers;
    private final Set<MemberId> continuing;
    private @Nullable SortedMap<MemberId, SortedSet<MemberId>> rings;

    private Link(
        View view,
        Observers observers,
        Map<MemberId, Long> confirmedNanos,
        Collection<MemberId> continuing) {
      this.view = view;
      this.observers = observers;
      this.confirmedNanos = confirmedNanos;
      this.continuing = new HashSet<>(continuing);
      observerLimit = observers.limit(view.members());
      relayed =
          view.members().size() - 1 > observerLimit
              && view.members().stream().allMatch(Observers::relays);
    }

    long sequence() {
      return view.id().sequence();
    }

    Set<MemberId> observersOf(MemberId member) {
      if (rings == null) {
        rings = observers.of(view.members());
      }
      return rings.getOrDefault(member, Collections.emptySortedSet());
    }

    /** Returns how many of {@code nodes} have confirmed this view. */
    int confirmations(Set<Long> nodes) {
      return count(view.members(), nodes);
    }

    private int count(Collection<MemberId> members, Set<Long> nodes) {
      Set<Long> found = new HashSet<>();
      for (MemberId member : members) {
        if (confirmedNanos.containsKey(member) && nodes.contains(member.node())) {
          found.add(member.node());
        }
      }
      return found.size();
    }
  }

  private final MemberId self;
  private final Observers observers;
  private final List<Link> links = new ArrayList<>();

  /** The confirmations that have arrived before their view. */
  private final NavigableMap<ViewId, Map<MemberId, Long>> early = new TreeMap<>();

  private @Nullable Link confirmed;

  ViewChain(MemberId self, Observers observers) {
    this.self = self;
    this.observers = observers;
  }

  /** Returns the remembered views, oldest first. */
  List<Link> links() {
    return links;
  }

  /** Returns the last view of the unbroken chain, or null if there is none. */
  @Nullable Link confirmed() {
    return confirmed;
  }

  /** Whether the chain reaches the current view. */
  boolean isCurrent() {
    return confirmed != null && confirmed.equals(links.getLast());
  }

  Link install(View view, long nowNanos) {
    Map<MemberId, Long> confirmations = early.getOrDefault(view.id(), new HashMap<>());
    early.headMap(view.id(), true).clear();
    confirmations.put(self, nowNanos);
    Link link = new Link(view, observers, confirmations, continuing(view));
    links.add(link);
    if (links.size() > VIEWS_MAX && links.removeFirst().equals(confirmed)) {
      confirmed = null;
    }
    return link;
  }

  /** Returns the members that can only have come to {@code view} from this speaker's last view. */
  private List<MemberId> continuing(View view) {
    if (!links.isEmpty() && view.id().sequence() == links.getLast().sequence() + 1) {
      return view.members();
    }
    return view.subgroups().stream()
        .filter(group -> group.contains(self))
        .findFirst()
        .orElse(List.of());
  }

  /** Records that {@code member} has described itself in the view {@code id}. */
  void described(MemberId member, ViewId id, long nowNanos) {
    for (Link link : links.reversed()) {
      if (link.view.id().equals(id)) {
        link.confirmedNanos.putIfAbsent(member, nowNanos);
        return;
      }
    }
    if (links.isEmpty() || id.sequence() > links.getLast().sequence()) {
      early.computeIfAbsent(id, _ -> new HashMap<>()).putIfAbsent(member, nowNanos);
      if (early.size() > VIEWS_MAX) {
        early.pollLastEntry();
      }
    }
  }

  /** Extends the chain over the views that a quorum of {@code nodes} has confirmed. */
  void advance(Set<Long> nodes) {
    while (confirmed != null && !isCurrent()) {
      Link next = links.get(links.indexOf(confirmed) + 1);
      if (2 * next.count(next.continuing, nodes) <= nodes.size()) {
        return;
      }
      confirmed = next;
    }
  }

  /** Starts a new chain at the current view. */
  void restart() {
    confirmed = links.getLast();
  }
}
