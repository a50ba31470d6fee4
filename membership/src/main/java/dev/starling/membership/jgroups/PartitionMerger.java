package dev.starling.membership.jgroups;

import dev.starling.membership.Membership;
import dev.starling.membership.jgroups.peers.CoordinatorHandover;
import dev.starling.membership.jgroups.peers.ExclusionDetector;
import dev.starling.membership.jgroups.peers.ExpectedHosts;
import dev.starling.membership.jgroups.peers.HandoverRequests;
import dev.starling.membership.jgroups.peers.HelloTargets;
import dev.starling.membership.jgroups.peers.JGroupsAddresses;
import dev.starling.membership.jgroups.peers.NeighbourRefresh;
import dev.starling.membership.jgroups.peers.OutsiderState;
import dev.starling.membership.jgroups.peers.Slowdown;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.ViewId;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.util.MessageBatch;
import org.jgroups.util.TimeScheduler;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the groups of a healed partition. It sends hellos to the expected hosts outside the view.
 * Such an <i>outsider</i> counts as <i>proven</i> only after it has echoed a hello of this process,
 * because anything else may be a replay from before a restart. A merge starts only with proven
 * outsiders, and only if the creator of their view is reachable too: a one-way path would block the
 * membership protocol for its merge timeout, and with it the next failover.
 */
final class PartitionMerger extends MERGE3 {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionMerger.class);

  private static final long REPLY_GAP_NANOS = 100_000_000;

  private static final long COLLECT_MILLIS = 60;
  private static final long COLLECT_PER_ABSENT_MILLIS = 20;
  private static final long COLLECT_MILLIS_MAX = 1500;

  /**
   * The minimum age of this speaker's view for a merge. JGroups omits from the merged view a member
   * that has joined one of the groups meanwhile, and makes it wait for the merge to end.
   */
  private static final long STEADY_NANOS = 250_000_000;

  /** After this many deferrals, a merge starts even if the view keeps changing. */
  private static final int DEFERRALS_MAX = 8;

  /** MERGE3's check interval. Each check for a merge waits a tenth of it for the other views. */
  private static final long CHECK_MILLIS = 1000;

  private static final int OUTSIDERS_MAX = 2 * ExpectedHosts.PEERS_MAX;

  /** The body of a hello that asks its receiver to take over as coordinator. */
  private static final byte HANDOVER = 1;

  /** The body of a reply to a hello. It proves its sender, and asks for the same proof. */
  private static final byte REPLY = 2;

  /** The body of a reply to a reply. It gets none, or late speakers would never stop replying. */
  private static final byte LAST_REPLY = 3;

  private final ExpectedHosts hosts;
  private final Membership.Listener listener;
  private final NeighbourRefresh neighbours;
  private final Supplier<ProtocolTimers> pace;
  private final Map<Address, OutsiderState> outsiders = new HashMap<>();
  private final AtomicBoolean armed = new AtomicBoolean();
  private @Nullable Future<?> hellos;
  private @Nullable View lastView;
  private volatile @Nullable View abandonedIn;
  private volatile long viewSinceNanos = System.nanoTime();
  private final AtomicInteger deferrals = new AtomicInteger();
  private final Slowdown slowdown = new Slowdown();
  private final HelloTargets targets = new HelloTargets();
  private final ExclusionDetector exclusion = new ExclusionDetector();
  private final HandoverRequests handovers = new HandoverRequests();
  private final CoordinatorHandover handover = new CoordinatorHandover();
  private volatile boolean hellosNeeded;
  private @Nullable Hellos rounds;

  /** Makes this incarnation's hello numbers differ from those of an earlier one on the host. */
  private final long numberOffset = ThreadLocalRandom.current().nextLong();

  PartitionMerger(
      ExpectedHosts hosts,
      Membership.Listener listener,
      Membership.Seeker seeker,
      Supplier<ProtocolTimers> pace) {
    this.pace = pace;
    this.hosts = hosts;
    this.listener = listener;
    neighbours = new NeighbourRefresh(hosts, seeker);
    setId(WireIds.MERGER);
    max_interval = CHECK_MILLIS - 1;
    min_interval = 1;
    check_interval = CHECK_MILLIS;
  }

  /** Starts the hellos for a new view. JGroups calls this after it has installed one. */
  @Override
  protected synchronized void startInfoSender() {
    viewSinceNanos = System.nanoTime();
    exclusion.viewInstalled();
    View now = view;
    if (now != null) {
      neighbours.viewChanged(lastView, now);
      targets.viewInstalled(NeighbourRefresh.nodes(now));
      handover.viewChanged(gms(), lastView, now);
      lastView = now;
      timer.execute(neighbours::round);
    }
    startHellos();
  }

  private void startHellos() {
    hellosNeeded = true;
    rounds = new Hellos();
    hellos = timer.scheduleWithDynamicInterval(rounds);
  }

  /** Restarts the hellos if they have ended and the list of hosts has gained an absent one. */
  synchronized void resumeHellos() {
    View current = view;
    boolean ended = hellos != null && rounds != null && rounds.ended;
    if (ended && current != null && !absent(NeighbourRefresh.nodes(current)).isEmpty()) {
      startHellos();
    }
  }

  /** See {@link Slowdown#factor}. */
  int slowdown() {
    return slowdown.factor(System.nanoTime());
  }

  /** See {@link Slowdown#crowdMillis}. */
  long crowdMillis(int factor) {
    return Slowdown.crowdMillis(factor, hosts.list().size() + 1);
  }

  /** A merge that ends too soon leaves members out, and causes further merges. */
  private void adaptTimeouts() {
    long lateMillis = crowdMillis(slowdown());
    gms().setMergeTimeout(pace.get().mergeMillis() + lateMillis);
    check_interval = CHECK_MILLIS + 3 * lateMillis;
  }

  private List<ExpectedHosts.Host> absent(Set<Long> present) {
    return hosts.list().stream().filter(host -> !present.contains(host.node())).toList();
  }

  /** Sends rounds of hellos until no host is absent. */
  private final class Hellos implements TimeScheduler.Task {
    private boolean begun;
    private volatile long dueNanos;
    private volatile boolean ended;

    @Override
    public long nextInterval() {
      if (!begun) {
        begun = true;
        return due(Util.random(ProtocolTimers.USUAL.helloMillis() * stretch()));
      }
      // JGroups ends a task whose interval is 0.
      ended = !hellosNeeded;
      return ended
          ? 0
          : due(Math.max(pace.get().helloMillis(), ProtocolTimers.USUAL.helloMillis() * stretch()));
    }

    private long due(long millis) {
      dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
      return millis;
    }

    private int stretch() {
      View current = view;
      return current == null
          ? 1
          : HelloTargets.stretch(
              Math.max(0, hosts.list().size() + 1 - current.size()),
              current.size(),
              current.getCoord().equals(local_addr),
              slowdown());
    }

    @Override
    public void run() {
      long now = System.nanoTime();
      slowdown.ran(now - dueNanos, now);
      adaptTimeouts();
      sendHellos(absent -> targets.round(absent, creators()));
    }
  }

  @Override
  protected synchronized void stopInfoSender() {
    if (hellos != null) {
      hellos.cancel(false);
      hellos = null;
    }
  }

  /** Hides tentative views from MERGE3: it would stop the hellos, and the view may be discarded. */
  @Override
  public Object down(Event event) {
    return event.getType() == Event.TMP_VIEW ? down_prot.down(event) : super.down(event);
  }

  /** Starts no periodic check, because each hello of a proven outsider schedules one. */
  @Override
  protected synchronized void startViewConsistencyChecker() {}

  /** Sends a hello to the absent hosts at once, on a thread of JGroups. */
  void sendHelloToAll() {
    timer.execute(() -> sendHellos(targets::all));
  }

  private void sendHellos(Function<List<ExpectedHosts.Host>, Set<ExpectedHosts.Host>> choice) {
    View current = view;
    if (current == null) {
      return;
    }
    neighbours.round();
    Set<Long> present = NeighbourRefresh.nodes(current);
    List<ExpectedHosts.Host> absent = absent(present);
    hellosNeeded = !absent.isEmpty() || neighbours.isUnderWay();
    // The ARP or NDP request goes first: the kernel queues the hello until the address is resolved.
    Set<ExpectedHosts.Host> greeted =
        new LinkedHashSet<>(neighbours.roundForAbsent(present, absent));
    greeted.addAll(choice.apply(absent));
    for (ExpectedHosts.Host host : greeted) {
      send(new EmptyMessage(host.address()), current, heardAt(host.address()));
    }
  }

  /**
   * The nodes that have created the outsiders' views; empty unless this speaker created its own.
   */
  private Set<Long> creators() {
    View current = view;
    if (current == null || !current.getCreator().equals(local_addr)) {
      return Set.of();
    }
    long now = System.nanoTime();
    Set<Long> creators = new HashSet<>();
    synchronized (outsiders) {
      outsiders.values().stream()
          .filter(outside -> outside.isProven(now))
          .flatMap(outside -> JGroupsAddresses.member(outside.view.getCreator()).stream())
          .forEach(creator -> creators.add(creator.node()));
    }
    return creators;
  }

  private @Nullable OutsiderState heardAt(PhysicalAddress address) {
    synchronized (outsiders) {
      OutsiderState latest = null;
      for (OutsiderState outside : outsiders.values()) {
        boolean later = latest == null || outside.heardNanos - latest.heardNanos > 0;
        if (outside.address.equals(address) && later) {
          latest = outside;
        }
      }
      return latest;
    }
  }

  private void send(Message message, View current, @Nullable OutsiderState heard) {
    Object self = down_prot.down(new Event(Event.GET_PHYSICAL_ADDRESS, local_addr));
    if (self instanceof PhysicalAddress from) {
      HelloHeader.Hello hello =
          new HelloHeader.Hello(
              current.getViewId(),
              current.size(),
              from,
              System.nanoTime() + numberOffset,
              heard != null,
              heard == null ? 0 : heard.number);
      down_prot.down(
          message
              .putHeader(WireIds.HELLO, new HelloHeader(hello))
              .setFlag(Message.Flag.OOB, Message.Flag.DONT_BUNDLE)
              .setFlag(Message.TransientFlag.DONT_LOOPBACK, Message.TransientFlag.DONT_BLOCK));
    }
  }

  /**
   * Abandons a merge when the coordinator fails. JGroups would discard that suspicion until the
   * merge has timed out. Once in a view is enough, and lets a later merge end.
   */
  @Override
  public Object up(Event event) {
    View current = view;
    if (event.getType() == Event.SUSPECT
        && current != null
        && !current.equals(abandonedIn)
        && event.<List<Address>>getArg().contains(current.getCoord())
        && isMerging()) {
      abandonedIn = current;
      gms().cancelMerge();
    }
    return super.up(event);
  }

  @Override
  public Object up(Message message) {
    HelloHeader header = message.getHeader(WireIds.HELLO);
    if (header == null) {
      return super.up(message);
    }
    byte body = message.getLength() > 0 ? message.getArray()[message.getOffset()] : 0;
    heard(message.getSrc(), header.hello(), body);
    return true;
  }

  @Override
  public void up(MessageBatch batch) {
    for (Iterator<Message> messages = batch.iterator(); messages.hasNext(); ) {
      Message message = messages.next();
      if (message.getHeader(WireIds.HELLO) != null) {
        messages.remove();
        up(message);
      }
    }
    if (!batch.isEmpty()) {
      super.up(batch);
    }
  }

  private void heard(Address sender, HelloHeader.Hello hello, byte body) {
    View current = view;
    if (current == null || sender.equals(local_addr) || hello.view().equals(current.getViewId())) {
      return;
    }
    long now = System.nanoTime();
    OutsiderState outside;
    boolean reply;
    boolean proven;
    synchronized (outsiders) {
      forgetOld(now);
      outside = outsiders.computeIfAbsent(sender, key -> new OutsiderState(hello, now));
      outside.heard(hello, now, now + numberOffset);
      reply =
          body != LAST_REPLY && (!outside.replied || now - outside.repliedNanos >= REPLY_GAP_NANOS);
      if (reply) {
        outside.replied = true;
        outside.repliedNanos = now;
      }
      proven = outside.isProven(now);
    }
    if (reply) {
      byte[] kind = {body == REPLY ? LAST_REPLY : REPLY};
      send(new BytesMessage(hello.address(), kind), current, outside);
    }
    if (proven) {
      reportOutsider(sender, hello, current, now);
      arm(current);
      if (!current.containsMember(sender)) {
        if (body == HANDOVER) {
          handover.requested(gms(), current);
        } else if (weighHandover(hello, current, now)) {
          send(new BytesMessage(hello.address(), new byte[] {HANDOVER}), current, outside);
        }
      }
      if (exclusion.heard(sender, current, now)) {
        LOG.info("the peers have removed this speaker from their view; rejoining");
        // GMS creates the next view on the calling thread, and blocks for acknowledgements.
        getTransport().getThreadPool().execute(() -> leaveView(current));
      }
    }
  }

  /**
   * Notes whether the hello's coordinator is reachable. Returns whether to request that the sender
   * take over from its coordinator, which we cannot reach. Never if that coordinator is missing
   * from our list of peers: the list is then wrong.
   */
  private boolean weighHandover(HelloHeader.Hello hello, View current, long now) {
    Address coordinator = hello.view().getCreator();
    if (!current.getCreator().equals(local_addr)
        || current.containsMember(coordinator)
        || JGroupsAddresses.member(coordinator)
            .flatMap(member -> hosts.of(member.node()))
            .isEmpty()) {
      return false;
    }
    synchronized (outsiders) {
      if (isProven(coordinator, now)) {
        handovers.reachable(hello.view());
        return false;
      }
    }
    return handovers.unreachable(hello.view(), hello.viewSize(), current, now);
  }

  private GMS gms() {
    return stack.findProtocol(GMS.class);
  }

  /** Whether a merge is running, which delays every other view change. */
  boolean isMerging() {
    return isMergeRunning();
  }

  /** Leaves the view by suspecting all other members. Our view of one then merges as usual. */
  private void leaveView(View current) {
    List<Address> others =
        current.getMembers().stream().filter(member -> !member.equals(local_addr)).toList();
    up_prot.up(new Event(Event.SUSPECT, others));
  }

  private void forgetOld(long now) {
    if (outsiders.size() >= OUTSIDERS_MAX) {
      outsiders.values().removeIf(outside -> outside.isOld(now));
    }
  }

  /** Whether {@code member} has echoed a recent hello. The caller has the lock of the outsiders. */
  private boolean isProven(Address member, long now) {
    OutsiderState outside = outsiders.get(member);
    return outside != null && outside.isProven(now);
  }

  private void reportOutsider(Address sender, HelloHeader.Hello hello, View current, long now) {
    if (!current.containsMember(sender)) {
      JGroupsAddresses.member(sender)
          .ifPresent(
              member ->
                  JGroupsAddresses.viewId(hello.view())
                      .ifPresent(
                          id ->
                              listener.outsiderHeard(
                                  new Membership.Outsider(member, id, hello.viewSize()), now)));
    }
  }

  private void arm(View current) {
    adaptTimeouts();
    long absent = Math.max(0, hosts.list().size() + 1 - current.size());
    long collectMillis =
        COLLECT_MILLIS
            + Math.min(COLLECT_MILLIS_MAX, COLLECT_PER_ABSENT_MILLIS * Math.max(0, absent - 1));
    armFor(collectMillis);
  }

  private void armFor(long millis) {
    if (armed.compareAndSet(false, true)) {
      long armedNanos = System.nanoTime();
      var _ = timer.schedule(() -> check(armedNanos), millis, TimeUnit.MILLISECONDS);
    }
  }

  /**
   * Starts a merge if one is due. No other check can be scheduled until this one ends, because
   * JGroups' check must not run twice at once.
   */
  private void check(long armedNanos) {
    long againMillis = 0;
    try {
      againMillis = checkOrDefer(armedNanos);
    } catch (ConcurrentModificationException e) {
      // JGroups iterates over the views while a late one is added. The next hello causes a new
      // check.
      LOG.debug("the peers' views arrived too late for a merge", e);
    } finally {
      armed.set(false);
    }
    if (againMillis > 0) {
      armFor(againMillis);
    }
  }

  /**
   * Starts a merge if outsiders qualify, or defers it while our view is new. Returns the
   * milliseconds until the next attempt, or 0 for none.
   */
  private long checkOrDefer(long armedNanos) {
    View current = view;
    if (current == null || isMergeRunning()) {
      return 0;
    }
    long now = System.nanoTime();
    long unsteadyNanos = STEADY_NANOS - (now - viewSinceNanos);
    if (unsteadyNanos > 0 && deferrals.getAndIncrement() < DEFERRALS_MAX) {
      return 1 + TimeUnit.NANOSECONDS.toMillis(unsteadyNanos);
    }
    deferrals.set(0);
    if (collect(current, armedNanos, now)) {
      checkInconsistencies();
    }
    return 0;
  }

  /**
   * Passes to {@link MERGE3} the views of proven outsiders that have not changed since {@code
   * armedNanos}. Returns false if there are none.
   */
  private boolean collect(View current, long armedNanos, long now) {
    Map<Address, OutsiderState> usable = new HashMap<>();
    synchronized (outsiders) {
      outsiders.forEach(
          (sender, outside) -> {
            Address creator = outside.view.getCreator();
            boolean creatorReached =
                creator.equals(sender) || current.containsMember(creator) || isProven(creator, now);
            boolean differs = !outside.view.equals(current.getViewId());
            boolean steady = outside.viewSinceNanos - armedNanos <= 0;
            if (differs && steady && outside.isProven(now) && creatorReached) {
              usable.put(sender, outside);
            }
          });
    }
    clearViews();
    usable.forEach((sender, outside) -> addInfo(sender, outside.view, null, outside.address));
    return !usable.isEmpty();
  }

  @Override
  @SuppressWarnings("NullAway") // JGroups takes null for an unknown name
  protected void addInfo(
      Address sender, ViewId seen, @Nullable String name, @Nullable PhysicalAddress address) {
    super.addInfo(sender, seen, name, address);
  }
}
