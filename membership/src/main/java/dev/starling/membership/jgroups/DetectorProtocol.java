package dev.starling.membership.jgroups;

import dev.starling.membership.Alarm;
import dev.starling.membership.HostProber;
import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.QuorumDemand;
import dev.starling.membership.Stall;
import dev.starling.membership.StallPolicy;
import dev.starling.membership.detect.Detector;
import dev.starling.membership.detect.DetectorEffect;
import dev.starling.membership.detect.Signal;
import dev.starling.membership.jgroups.peers.JGroupsAddresses;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.MergeView;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.stack.IpAddress;
import org.jgroups.stack.Protocol;
import org.jgroups.util.MessageBatch;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Detector} in the protocol stack, below the reliable protocols. It sends and
 * receives the detector's signals, runs its timer, feeds it crash hints and passes its suspicions
 * up.
 *
 * <p>One lock guards the detector, and nothing is sent under it. The listener, which never blocks,
 * is notified of suspicions under the lock, so that it gets them in order.
 */
final class DetectorProtocol extends Protocol {
  private final Detector detector;
  private final Membership.Listener listener;
  private final SealedTransport transport;
  private final Batches batches;
  private final Runnable onLeaseChange;
  private final @Nullable HostProber prober;
  private final Supplier<Alarm> alarms;
  private final Runnable onTrouble;
  private final ReentrantLock lock = new ReentrantLock();
  private final PublishedLease lease;
  private final Set<MemberId> suspected = new TreeSet<>();
  private final Set<MemberId> leaving = new TreeSet<>();
  private final LongAdder portsUnreachable = new LongAdder();
  private final LongAdder suspicions = new LongAdder();
  private final LongAdder withdrawn = new LongAdder();
  private volatile List<MemberId> members = List.of();
  private final AlarmThread timer = new AlarmThread();
  private volatile boolean running;
  private volatile @Nullable CrashHint crashHint;

  /**
   * @param alarms opens the alarms of the detector and of the lease
   * @param onTrouble is called when a peer is late or this speaker is strained; must not block
   */
  DetectorProtocol(
      Detector detector,
      Membership.Listener listener,
      SealedTransport transport,
      @Nullable HostProber prober,
      Supplier<Alarm> alarms,
      Runnable onTrouble,
      Runnable onLeaseChange) {
    this.alarms = alarms;
    this.onTrouble = onTrouble;
    this.prober = prober;
    this.onLeaseChange = onLeaseChange;
    this.transport = transport;
    batches = new Batches(transport, detector);
    this.detector = detector;
    this.listener = listener;
    lease = new PublishedLease(detector.leaseUntilNanos());
    setId(WireIds.DETECTOR);
  }

  /** The end of this speaker's lease: {@link Detector#leaseUntilNanos}. Takes no lock. */
  long leaseUntilNanos() {
    return lease.untilNanos();
  }

  @Override
  public void start() throws Exception {
    super.start();
    if (transport.hasSockets()) {
      crashHint = new CrashHint(getTransport().getBindAddress(), this::portUnreachable);
    }
    running = true;
    lease.watch(alarms.get(), onLeaseChange);
    LongFunction<List<DetectorEffect>> tick = this::tick;
    timer.start("detector", alarms.get(), () -> step(tick));
  }

  /** Begins to read routine heartbeats in batches, and offers that to the peers. */
  void openBatches(HeartbeatSocket.Opener opener) {
    CrashHint hint = crashHint;
    if (hint != null) {
      batches.open(opener, hint::probeHost);
    }
  }

  @Override
  public void stop() {
    stopHints();
    lock.lock();
    try {
      running = false;
      lease.end(System.nanoTime());
      timer.stop();
      batches.close();
    } finally {
      lock.unlock();
    }
    super.stop();
  }

  private void stopHints() {
    CrashHint hint = crashHint;
    if (hint != null) {
      hint.stop();
    }
  }

  /** Reads the kernels' replies, and runs the detector's timers. The caller has the lock. */
  private List<DetectorEffect> tick(long now) {
    if (!running) {
      return List.of();
    }
    if (prober != null && detector.awaitsHostReplies()) {
      // The socket is read after the clock, so no reply that came before now is missed.
      prober.read(number -> detector.hostReplied(number, now));
    }
    List<DetectorEffect> effects = detector.tick(now);
    if (detector.isStrained()) {
      onTrouble.run();
    }
    return effects;
  }

  /** Sets the alarm if a change of the detector has moved its deadline. The caller has the lock. */
  private void moveAlarm() {
    timer.set(detector.nextDeadlineNanos());
  }

  /** Runs {@code input} under the lock, and carries out its effects. */
  void step(LongFunction<List<DetectorEffect>> input) {
    List<DetectorEffect> effects;
    long now;
    boolean shortened;
    boolean regained;
    lock.lock();
    try {
      effects = batches.read();
      now = System.nanoTime();
      effects.addAll(input.apply(now));
      applyInOrder(effects, now);
      detector.cancelIdleCheck();
      moveAlarm();
      boolean held = lease.isValid(now);
      shortened = running && lease.moveTo(detector.leaseUntilNanos(), now);
      regained = !held && lease.isValid(now);
    } finally {
      lock.unlock();
    }
    if (shortened) {
      listener.leaseShortened(now);
    } else if (regained) {
      onLeaseChange.run();
    }
    perform(effects);
  }

  /**
   * Applies the effects that must stay in order with the detector's state, including the calls to
   * the listener. The caller has the lock.
   */
  private void applyInOrder(List<DetectorEffect> effects, long now) {
    for (DetectorEffect effect : effects) {
      if (isTrouble(effect)) {
        onTrouble.run();
      }
      if (effect instanceof DetectorEffect.Suspect suspect) {
        suspected.add(suspect.member());
        if (suspect.first()) {
          suspicions.increment();
          listener.suspected(suspect.member(), suspect.lastHeardNanos(), suspect.silent(), now);
        }
      } else if (effect instanceof DetectorEffect.Unsuspect(MemberId member)) {
        suspected.remove(member);
        withdrawn.increment();
        listener.unsuspected(member, now);
      } else if (effect instanceof DetectorEffect.StallChanged changed) {
        listener.stallChanged(changed.stall());
      } else if (effect instanceof DetectorEffect.EchoUnanswered unanswered) {
        listener.echoUnanswered(unanswered.members());
      }
    }
  }

  /** Whether {@code effect} shows a silent peer. Each silence causes one within the timeout. */
  private static boolean isTrouble(DetectorEffect effect) {
    return effect instanceof DetectorEffect.Send send
        ? send.signal() instanceof Signal.Alert
        : effect instanceof DetectorEffect.Suspect || effect instanceof DetectorEffect.StallChanged;
  }

  private void perform(List<DetectorEffect> effects) {
    List<Address> suspects = new ArrayList<>();
    boolean routine = false;
    for (DetectorEffect effect : effects) {
      switch (effect) {
        case DetectorEffect.SendRoutine _ -> routine = true;
        case DetectorEffect.Send(MemberId to, Signal signal) ->
            send(to, SignalHeader.of(signal, batches.isOpen()));
        case DetectorEffect.Suspect suspect ->
            suspects.add(JGroupsAddresses.address(suspect.member()));
        case DetectorEffect.Unsuspect(MemberId member) ->
            up_prot.up(new Event(Event.UNSUSPECT, JGroupsAddresses.address(member)));
        case DetectorEffect.StallChanged _, DetectorEffect.EchoUnanswered _ -> {}
        case DetectorEffect.Knock(MemberId member) -> probePort(member);
        case DetectorEffect.ProbeHost(MemberId member, long number) -> probeHost(member, number);
        case DetectorEffect.Dropped(
                MemberId subject,
                MemberId observer,
                long view,
                long heardNanos) ->
            listener.dropped(subject, observer, view, heardNanos);
      }
    }
    if (!suspects.isEmpty()) {
      // GMS creates the next view on the calling thread, and blocks for acknowledgements.
      getTransport().getThreadPool().execute(() -> passUp(suspects));
    }
    if (routine) {
      batches.send(effects);
    }
  }

  private void probePort(MemberId member) {
    CrashHint hint = crashHint;
    if (hint != null) {
      hint.probePort(member);
    }
  }

  private void probeHost(MemberId member, long number) {
    if (prober != null && physical(member) instanceof IpAddress host) {
      prober.send(host.getIpAddress(), number);
    }
  }

  private boolean isSuspected(Address address) {
    return locked(() -> JGroupsAddresses.member(address).filter(suspected::contains).isPresent());
  }

  private void passUp(List<Address> suspects) {
    lock.lock();
    try {
      suspects.removeIf(
          suspect -> JGroupsAddresses.member(suspect).filter(suspected::contains).isEmpty());
    } finally {
      lock.unlock();
    }
    if (suspects.isEmpty()) {
      return;
    }
    up_prot.up(new Event(Event.SUSPECT, suspects));
    // Repeats the withdrawal of a suspicion that ended meanwhile: it may have reached GMS first.
    for (Address suspect : suspects) {
      if (!isSuspected(suspect)) {
        up_prot.up(new Event(Event.UNSUSPECT, suspect));
      }
    }
  }

  private void send(MemberId to, SignalHeader header) {
    if (!transport.sendSignal(to, header, null)) {
      down_prot.down(SignalEnvelope.message(to, header));
    }
  }

  private void portUnreachable(MemberId member) {
    portsUnreachable.increment();
    crashed(member);
  }

  /**
   * Treats a message from a new speaker on a late member's node as a crash hint. After a quick
   * restart, the kernel may never report the port closed.
   */
  private void noticeReplacement(Address sender) {
    JGroupsAddresses.member(sender)
        .flatMap(from -> locked(() -> detector.replacedBy(from)))
        .ifPresent(this::crashed);
  }

  private void crashed(MemberId member) {
    listener.portClosed(member, System.nanoTime());
    step(now -> detector.portUnreachable(member, now));
  }

  @Override
  public Object down(Event event) {
    if (event.getType() == Event.DISCONNECT) {
      sendGoodbye();
    }
    Object result = down_prot.down(event);
    if (event.getType() == Event.VIEW_CHANGE) {
      viewInstalled(event.getArg());
    }
    return result;
  }

  private void viewInstalled(View view) {
    List<MemberId> next = JGroupsAddresses.members(view.getMembers().stream());
    step(
        now -> {
          members = next;
          suspected.retainAll(next);
          leaving.retainAll(next);
          return detector.viewInstalled(
              next, view.getViewId().getId(), view instanceof MergeView, now);
        });
    watch();
  }

  /** See {@link Detector#viewTaken}. */
  void viewTaken(List<MemberId> view) {
    change(now -> detector.viewTaken(view, now));
  }

  /** See {@link Detector#demandQuorum}. */
  void demandQuorum(QuorumDemand demand) {
    change(now -> detector.demandQuorum(demand, now));
  }

  /** See {@link Detector#stallPolicy}. */
  void stallPolicy(StallPolicy policy) {
    change(now -> detector.stallPolicy(policy, now));
  }

  /** See {@link Detector#judgeStall}. */
  void judgeStall(MemberId member, Stall.Finding finding) {
    change(now -> detector.judgeStall(member, finding, now));
  }

  private void change(LongConsumer input) {
    step(
        now -> {
          input.accept(now);
          return List.of();
        });
  }

  /** Sets whose cluster ports may be probed for a crash: observed members that are not leaving. */
  void watch() {
    SortedMap<MemberId, InetSocketAddress> targets = new TreeMap<>();
    lock.lock();
    try {
      for (MemberId subject : detector.subjects()) {
        Object address =
            down_prot.down(
                new Event(Event.GET_PHYSICAL_ADDRESS, JGroupsAddresses.address(subject)));
        if (!leaving.contains(subject) && address instanceof IpAddress ip) {
          targets.put(subject, new InetSocketAddress(ip.getIpAddress(), ip.getPort()));
        }
      }
      CrashHint hint = crashHint;
      if (hint != null) {
        hint.watch(targets);
      }
    } finally {
      lock.unlock();
    }
  }

  private void sendGoodbye() {
    stopHints();
    sendToOthers(SignalHeader.goodbye());
  }

  /** Sends the id of the newest key to all members, since heartbeats reach only the observers. */
  void broadcastKeyId() {
    sendToOthers(SignalHeader.keysChanged());
  }

  /**
   * Makes {@code member} reply, by a heartbeat with the number 0. Every version of the speaker
   * acknowledges that, and it renews no lease.
   */
  void ping(MemberId member) {
    send(
        member,
        SignalHeader.of(
            new Signal.Probe(
                /* number= */ 0,
                /* lastAck= */ 0,
                /* accusing= */ false,
                /* answered= */ 0,
                /* patient= */ false,
                /* strained= */ false)));
  }

  private void sendToOthers(SignalHeader header) {
    for (MemberId member : locked(() -> members)) {
      if (!JGroupsAddresses.address(member).equals(local_addr)) {
        send(member, header);
      }
    }
  }

  @Override
  public Object up(Message message) {
    SignalHeader header = message.getHeader(id);
    if (header == null) {
      noticeReplacement(message.getSrc());
      return up_prot.up(message);
    }
    JGroupsAddresses.member(message.getSrc()).ifPresent(from -> received(from, header));
    return true;
  }

  @Override
  public void up(MessageBatch batch) {
    for (Iterator<Message> messages = batch.iterator(); messages.hasNext(); ) {
      Message message = messages.next();
      if (message.getHeader(id) != null) {
        messages.remove();
        up(message);
      }
    }
    if (!batch.isEmpty()) {
      noticeReplacement(batch.sender());
      up_prot.up(batch);
    }
  }

  void received(MemberId from, SignalHeader header) {
    if (header.isGoodbye()) {
      transport.goodbyeHeard(from);
      lock.lock();
      try {
        leaving.add(from);
        detector.leaving(from);
        leaving.retainAll(members);
        moveAlarm();
      } finally {
        lock.unlock();
      }
      watch();
    } else {
      header.signal().ifPresent(signal -> received(from, signal, header.offersBatches()));
    }
  }

  private void received(MemberId from, Signal signal, boolean offersBatches) {
    if (signal instanceof Signal.Hint(MemberId subject)) {
      listener.portClosed(subject, System.nanoTime());
    } else if (isProbe(signal) && !members.contains(from)) {
      listener.signOfLife(from, System.nanoTime());
    }
    step(
        now -> {
          if (offersBatches && batches.isOpen()) {
            detector.batchWith(from, now);
          }
          return detector.received(from, signal, now);
        });
  }

  private static boolean isProbe(Signal signal) {
    return (signal instanceof Signal.Relay relay ? relay.heartbeat() : signal)
        instanceof Signal.Probe;
  }

  /** The address of {@code member}, or null if it is unknown. */
  @Nullable PhysicalAddress physical(MemberId member) {
    return (PhysicalAddress)
        down_prot.down(new Event(Event.GET_PHYSICAL_ADDRESS, JGroupsAddresses.address(member)));
  }

  /** The members that this speaker exchanges heartbeats with. */
  Set<MemberId> observed() {
    return locked(() -> Set.copyOf(detector.subjects()));
  }

  /** See {@link Detector#isStrained}. */
  boolean isStrained() {
    return locked(() -> detector.isStrained());
  }

  /** See {@link Detector#delayNanos}. */
  ProtocolTimers pace() {
    return locked(() -> new ProtocolTimers(detector.delayNanos() / 1_000_000));
  }

  /** See {@link Detector#announcePause}. */
  void announcePause(boolean ahead) {
    change(_ -> detector.announcePause(ahead));
  }

  private <T> T locked(Supplier<T> read) {
    lock.lock();
    try {
      return read.get();
    } finally {
      lock.unlock();
    }
  }

  long portsUnreachable() {
    return portsUnreachable.sum();
  }

  long suspicions() {
    return suspicions.sum();
  }

  long suspicionsWithdrawn() {
    return withdrawn.sum();
  }
}
