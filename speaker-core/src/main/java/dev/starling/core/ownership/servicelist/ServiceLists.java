package dev.starling.core.ownership.servicelist;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.core.Event;
import dev.starling.core.cluster.DescriptionExchange;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.ownership.OwnershipReconciler;
import dev.starling.core.step.Part;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.election.ServiceIp;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's service list, and derives from the peers' lists which nodes refuse which IPs.
 * It does nothing for a plan that does not come from a file.
 *
 * <p>An edit reaches the hosts one at a time. Suppose that n1's file has a new IP, which n2's
 * lacks. If n1 elected n2 for it, no node would answer. So a node is no candidate for an IP that
 * its own file does not let it own. When n2 gets a unique IP into its file later, it waits until
 * the peers have acknowledged its new list, because n1 may still serve that IP.
 *
 * <p>A difference that lasts becomes a problem in the status. DifferingFilesSimTest shows that
 * every IP has one owner that knows it.
 */
public final class ServiceLists implements Part, FieldSource {
  /** Tells the peers that this node's list is empty on purpose. */
  private static final List<Byte> VOTE_ONLY = List.of((byte) 1);

  /** A peer whose list differs. */
  private static final class Peer {
    final long reportNanos;
    List<ServiceIp> refused = List.of();
    @Nullable Difference difference;
    boolean reported;

    Peer(long reportNanos) {
      this.reportNanos = reportNanos;
    }
  }

  private final String node;
  private final MemberTable members;
  private final StepContext step;
  private final DescriptionExchange exchange;
  private final Supplier<SortedSet<String>> advertisedLinks;
  private final OwnershipReconciler ownership;
  private final OwnerTable owners;
  private final SortedMap<String, Peer> differing = new TreeMap<>();
  private final PeerField<ServiceList> peerLists =
      new PeerField<>(FieldCodec.SERVICE_LIST, ServiceList::parse, null);
  private @Nullable LocalServices local;
  private @Nullable ServiceList list;
  private @Nullable List<Byte> field;
  private SortedSet<String> usableLinks = Collections.emptySortedSet();
  private boolean planIsNew;
  private List<Supplier<Problem>> problems = List.of();

  /** The unique IPs that this node may own, and those of them that a peer may still hold for it. */
  private SortedSet<ServiceIp> unique = new TreeSet<>();

  private SortedSet<ServiceIp> gained = new TreeSet<>();
  private long gainNanos = NEVER;

  public ServiceLists(
      StepContext step,
      LocalNode self,
      Supplier<SortedSet<String>> advertisedLinks,
      OwnershipReconciler ownership) {
    this.step = step;
    this.advertisedLinks = advertisedLinks;
    this.ownership = ownership;
    node = step.node();
    members = self.members();
    exchange = self.exchange();
    owners = ownership.table();
  }

  /** Follows the plans, after the owner table has. */
  @Override
  public void subscribe(Subscriptions on) {
    on.change(Event.PlanChanged.class, (it, now, _) -> plan(it, now));
  }

  private void plan(Event.PlanChanged changed, long nowNanos) {
    if (!changed.fromFile()) {
      return;
    }
    SortedSet<ServiceIp> before = unique;
    unique = new TreeSet<>();
    changed.plan().services().stream()
        .filter(service -> service.unique() && !service.linksOf(node).isEmpty())
        .forEach(service -> unique.addAll(service.ips()));
    if (local != null) {
      gained.addAll(unique.stream().filter(ip -> !before.contains(ip)).toList());
      gained.retainAll(unique);
      gainNanos = gained.isEmpty() ? NEVER : nowNanos + Delays.GAIN_NANOS;
    }
    local = new LocalServices(node, changed.plan().expected(), owners.rankings());
    planIsNew = true;
  }

  /** Follows the links and the peers, and tells the election which nodes refuse which IPs. */
  @Override
  public void derive(long nowNanos, StepEffects out) {
    LocalServices services = local;
    if (services == null) {
      return;
    }
    SortedSet<String> links = advertisedLinks.get();
    if (list == null || field == null || planIsNew || !links.equals(usableLinks)) {
      usableLinks = links;
      list = services.list(links);
      field = list.encode();
    }
    boolean changed = planIsNew;
    if (peerLists.update(members) || planIsNew) {
      changed |= compare(list, nowNanos);
    }
    planIsNew = false;
    if (!gained.isEmpty()
        && (exchange.isAcknowledged(FieldCodec.SERVICE_LIST, field)
            || Instants.hasCome(gainNanos, nowNanos))) {
      gained = new TreeSet<>();
      gainNanos = NEVER;
      changed = true;
    }
    report(changed, nowNanos);
    if (changed) {
      ownership.refuse(refusals(), /* edited= */ !step.isViewNew());
    }
  }

  private boolean compare(ServiceList own, long nowNanos) {
    boolean changed = differing.keySet().retainAll(peerLists.byNode().keySet());
    for (Map.Entry<String, ServiceList> entry : peerLists.byNode().entrySet()) {
      String name = entry.getKey();
      if (!planIsNew && !peerLists.isNew(name)) {
        continue;
      }
      // A voter's file has no services, but it must name the same peers.
      ServiceList theirs =
          members.sharesServicesWith(name)
              ? entry.getValue()
              : own.withExpectedOf(entry.getValue());
      if (theirs.digest() == own.digest() && theirs.expectedDigest() == own.expectedDigest()) {
        changed |= differing.remove(name) != null;
      } else {
        Peer peer =
            differing.computeIfAbsent(name, _ -> new Peer(nowNanos + Delays.FILES_DIFFER_NANOS));
        peer.refused = refusedBy(theirs, own);
        peer.difference = new Difference(name, theirs, own, owners.rankings());
        changed = true;
      }
    }
    return changed;
  }

  /* Where the files agree, the election excludes the peer anyway, and for a plainer reason. */
  private List<ServiceIp> refusedBy(ServiceList theirs, ServiceList own) {
    return theirs.digest() == own.digest()
        ? List.of()
        : theirs.refused(owners.rankings()).stream()
            .filter(ip -> !theirs.agreesWith(own, ip))
            .toList();
  }

  private void report(boolean changed, long nowNanos) {
    boolean due = false;
    for (Peer peer : differing.values()) {
      if (!peer.reported && Instants.hasCome(peer.reportNanos, nowNanos)) {
        peer.reported = true;
        due = true;
      }
    }
    if (due || changed) {
      problems =
          differing.values().stream()
              .filter(peer -> peer.reported)
              .<Supplier<Problem>>map(peer -> Objects.requireNonNull(peer.difference))
              .toList();
    }
  }

  private SortedMap<ServiceIp, SortedSet<String>> refusals() {
    SortedMap<ServiceIp, SortedSet<String>> refusals = new TreeMap<>();
    differing.forEach(
        (name, peer) ->
            peer.refused.forEach(
                ip -> refusals.computeIfAbsent(ip, _ -> new TreeSet<>()).add(name)));
    gained.forEach(ip -> refusals.computeIfAbsent(ip, _ -> new TreeSet<>()).add(node));
    return refusals;
  }

  @Override
  public void fields(BiConsumer<Integer, @Nullable List<Byte>> sink) {
    sink.accept(FieldCodec.SERVICE_LIST, field);
    sink.accept(FieldCodec.VOTE_ONLY, members.votesOnly(node) ? VOTE_ONLY : null);
  }

  /** Returns the differences that have outlasted the grace period. */
  public List<Supplier<Problem>> differences() {
    return problems;
  }

  @Override
  public long deadlineNanos() {
    long next = gainNanos;
    for (Peer peer : differing.values()) {
      next = peer.reported ? next : Instants.earlier(next, peer.reportNanos);
    }
    return next;
  }
}
