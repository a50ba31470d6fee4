package dev.starling.speaker.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.responder.FrameDropReason;
import dev.starling.arpndp.responder.WitnessProbe;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Cast;
import dev.starling.core.Description;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.FlightRecord;
import dev.starling.core.Note;
import dev.starling.core.Owners;
import dev.starling.core.PeerMessage;
import dev.starling.core.Speaker;
import dev.starling.core.SpeakerState;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.core.step.wire.PeerMessageCodec;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.Observers;
import dev.starling.membership.View;
import dev.starling.membership.ViewId;
import dev.starling.settings.Configs;
import dev.starling.settings.plan.FilePlan;
import dev.starling.speaker.announce.link.FakeInterfaces;
import dev.starling.speaker.announce.link.FakeOpener;
import dev.starling.speaker.announce.link.InMemoryLink;
import dev.starling.speaker.announce.link.PortTable;
import dev.starling.speaker.announce.link.Ports;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Turns are run on the test's thread and on the test's clock. */
@Tag("timed")
class LoopTest {
  private static final long SETTLE_NANOS = 1_000_000_000;
  private static final long MILLI_NANOS = 1_000_000;

  private final List<Throwable> broken = new ArrayList<>();
  private final ConcurrentLinkedQueue<Note> notes = new ConcurrentLinkedQueue<>();
  private final MemberId self = MemberId.of("n1", Observers.incarnation(1, false));
  private final MemberId other = MemberId.of("n2", Observers.incarnation(1, false));
  private final FakeOpener opener = new FakeOpener();
  private final SortedMap<String, List<InetAddress>> routes = new TreeMap<>();
  private final List<Owners> owners = new ArrayList<>();
  private final EventQueue queue = new EventQueue(this::now, broken::add);
  private final ScriptedMembership membership =
      new ScriptedMembership(self, new MembershipEvents(queue));
  private final FrameLease permit = new FrameLease(membership::leaseUntilNanos, 0);
  private Runnable beforeSend = () -> {};
  private final PortTable table = new PortTable(this::sendersNow, permit);
  private final NotificationDispatcher notifications =
      new NotificationDispatcher(
          new NotificationDispatcher.Listener() {
            @Override
            public void onNote(Note note, long nanos) {
              notes.add(note);
            }

            @Override
            public void onIdle(long nanos) {}
          });
  private boolean left;
  private long now;

  private final Loop loop =
      new Loop(
          queue,
          new Speaker(self, "n1", new Speaker.Patience(SETTLE_NANOS, 0), 1, 0),
          new EffectExecutor(
              table,
              this::configureLinks,
              membership,
              notifications,
              () -> left = true,
              owners::add,
              this::now),
          this::now,
          permit,
          broken::add);
  private final Ports ports =
      new Ports(
          table,
          queue,
          new Ports.Host(
              this::now,
              opener,
              (link, ips, anew) -> {},
              () -> routes,
              new FakeInterfaces(),
              (_, _, _) -> false),
          permit,
          Runnable::run);

  private void configureLinks(Effect.ConfigureLinks request) {
    ports.configure(request);
  }

  private long sendersNow() {
    beforeSend.run();
    return now;
  }

  private long now() {
    return now;
  }

  @Test
  void whoOwnsWhatIsToldWhenItChanges() throws InterruptedException {
    surviveAndTakeOver();
    assertThat(owners).isNotEmpty().doesNotHaveDuplicates();
    assertThat(owners.getLast().byIp()).isNotEmpty().containsValue("n1");
    int before = owners.size();
    now += 1_000_000;
    loop.turn();
    assertThat(owners).hasSize(before);
  }

  @AfterEach
  void end() {
    notifications.close();
    assertThat(broken).isEmpty();
  }

  @Test
  void theLastSurvivorClaimsAndAnnouncesAfterItsLastCall() throws InterruptedException {
    surviveAndTakeOver();
  }

  private void surviveAndTakeOver() throws InterruptedException {
    InMemoryLink link = joinTwo();
    link.takeSent();

    membership.install(new View(new ViewId(self, 2), List.of(self), List.of()), now);
    now += 3 * MILLI_NANOS;
    turns(1);

    assertThat(loop.lagNanos()).isEqualTo(3 * MILLI_NANOS);
    assertThat(membership.taken()).hasSize(2);
    assertThat(membership.hails()).isEqualTo(1);
    now += 30 * MILLI_NANOS;
    turns(1);
    assertThat(link.takeSent()).isNotEmpty();
    turns(1);
    notifications.close();
    assertThat(notes).filteredOn(Note.Failover.class::isInstance).isNotEmpty();
    FlightRecord flight =
        notes.stream()
            .filter(Note.Failover.class::isInstance)
            .map(note -> ((Note.Failover) note).flight())
            .reduce((first, second) -> second)
            .orElseThrow();
    assertThat(flight.firstFrameNanos()).isEqualTo(now);
  }

  @Test
  void aBacklogDelaysTheLastSurvivorsClaimByOneRoundOfProbes() throws InterruptedException {
    joinTwo();
    membership.install(new View(new ViewId(self, 2), List.of(self), List.of()), now);
    turns(1);
    while (queue.depth() < EventQueue.CAPACITY / 2) {
      queue.offer(new Event.TimePassed());
    }
    turns(queue.depth());

    now += 30 * MILLI_NANOS;
    turns(1);
    assertThat(status().ips())
        .filteredOn(SpeakerStatus.IpStatus::answering)
        .as("its own")
        .hasSize(1);
    now += 30 * MILLI_NANOS;
    turns(1);
    assertThat(status().ips()).allMatch(SpeakerStatus.IpStatus::answering);
  }

  @Test
  void theGatewaysAddressIsNeitherClaimedNorReportedAsOwned() throws InterruptedException {
    routes.put("eth0", List.of(InetAddress.ofLiteral("192.0.2.80")));
    joinTwo();
    var draining = new Description(true, true, new TreeSet<>(List.of("eth0")));
    var said = described(2, draining);
    membership.receive(other, PeerMessageCodec.encode(said), now);
    turns(queue.depth());
    notifications.close();

    assertThat(owners.getLast().byIp())
        .containsExactly(Map.entry(ServiceIp.of("2001:db8::80"), "n1"));
    assertThat(notes.stream().filter(Note.Claimed.class::isInstance).map(Note.Claimed.class::cast))
        .extracting(Note.Claimed::ip)
        .containsExactly("2001:db8::80");
  }

  @Test
  void aLostLeaseIsNoticedWithoutAnEventAndStopsAnnouncements() throws InterruptedException {
    InMemoryLink link = joinTwo();
    membership.permit(now + 10 * MILLI_NANOS);
    now += 20 * MILLI_NANOS;
    turns(1);
    link.takeSent();

    now += 5_000 * MILLI_NANOS;
    turns(2);

    assertThat(link.takeSent()).isEmpty();
    assertThat(status().state()).isEqualTo(SpeakerState.LOCAL_STALL);
    membership.permit(Long.MAX_VALUE);
    turns(1);
    assertThat(status().state()).isEqualTo(SpeakerState.ACTIVE);
  }

  @Test
  void anActionWaitsUntilTheLoopHasHandledAReturnedLease() throws InterruptedException {
    joinTwo();
    membership.permit(now);
    turns(1);
    membership.permit(Long.MAX_VALUE);
    var ran = new CountDownLatch(1);

    Thread.ofPlatform().daemon().start(() -> loop.afterLease(ran::countDown));

    assertThat(ran.await(100, TimeUnit.MILLISECONDS)).isFalse();
    turns(1);
    assertThat(ran.await(10, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aRequestDuringAShortLapseIsAnsweredAfterIt() throws InterruptedException {
    InMemoryLink link = joinTwo();
    MacAddress client = new MacAddress(0x0200_0000_0077L);
    List<byte[]> requests =
        table.addresses().values().stream()
            .flatMap(onLink -> onLink.ips().stream())
            .flatMap(ip -> WitnessProbe.frame(ip.address(), client, List.of()).stream())
            .toList();
    link.takeSent();
    requests.forEach(link::deliver);
    List<byte[]> replies = link.takeSent();
    assertThat(replies).isNotEmpty();

    membership.permit(now);
    requests.forEach(link::deliver);
    turns(1);
    assertThat(link.takeSent()).isEmpty();
    now += 20 * MILLI_NANOS;
    membership.permit(now + 100 * MILLI_NANOS);
    turns(1);
    assertThat(link.takeSent()).containsAll(replies);
  }

  @Test
  void announcementsThatAShortLapseDroppedAreSentAtOnce() throws InterruptedException {
    InMemoryLink link = joinTwo();
    link.takeSent();
    membership.permit(now + 10 * MILLI_NANOS);
    // The lease lapses after the loop has looked at it, and is renewed before it looks again.
    beforeSend = () -> now += 20 * MILLI_NANOS;
    var draining = new Description(true, true, new TreeSet<>(List.of("eth0")));
    var said = described(2, draining);
    membership.receive(other, PeerMessageCodec.encode(said), now);
    turns(1);
    assertThat(link.takeSent()).isEmpty();

    beforeSend = () -> {};
    membership.permit(now + 150 * MILLI_NANOS);
    turns(1);

    assertThat(link.takeSent())
        .extracting(frame -> ByteBuffer.wrap(frame).getChar(12))
        .as("the EtherTypes of ARP and IPv6")
        .contains((char) 0x0806, (char) 0x86dd);
  }

  @Test
  void whoeverIsAloneSendsNothingAfterAPauseUntilTheLoopHasTurned() throws InterruptedException {
    joinTwo();
    membership.install(new View(new ViewId(self, 2), List.of(self), List.of()), now);
    membership.permit(Long.MAX_VALUE);
    turns(2);
    now += FrameLease.LONE_NANOS;

    assertThat(permit.getAsLong() - now).as("for whoever sends").isNotPositive();
    assertThat(permit.ofGroupNanos()).isEqualTo(Long.MAX_VALUE);

    turns(1);
    assertThat(permit.getAsLong() - now).isEqualTo(FrameLease.LONE_NANOS);
    membership.permit(now + MILLI_NANOS);
    assertThat(permit.getAsLong()).as("the group's word").isEqualTo(now + MILLI_NANOS);
  }

  @Test
  void aStatusRequestAfterAPauseDoesNotResumeALoneOwnersAnswers() throws InterruptedException {
    surviveAndTakeOver();
    turns(queue.depth() + 1);
    assertThat(owners.getLast().byIp()).containsValue("n1");

    now += 3_000 * MILLI_NANOS;
    assertThat(queue.ask(() -> {})).isTrue();
    turns(1);

    assertThat(owners.getLast().byIp()).as("until the segment is probed again").isEmpty();
  }

  @Test
  void theStatusIsOfOneMomentBetweenSteps() throws InterruptedException {
    joinTwo();
    now += MILLI_NANOS;

    SpeakerStatus status = status();

    assertThat(status.atNanos()).isEqualTo(now);
    assertThat(status.ips()).hasSize(2);
    assertThat(loop.isSettled()).isTrue();
  }

  @Test
  void aLoopThatDoesNotTurnGivesTheLastStatusInTime() {
    assertThat(loop.status(Duration.ofMillis(1)).state()).isEqualTo(SpeakerState.SETTLING);
  }

  @Test
  void aLoopThatIsAlwaysLateStillRenewsTheLastStatus() throws InterruptedException {
    now += 207_000_000_000L;
    assertThat(loop.status(Duration.ZERO).atNanos()).isLessThan(now);
    turns(queue.depth());

    assertThat(loop.status(Duration.ZERO).atNanos()).isEqualTo(now);
  }

  @Test
  void aDrainHandsOverAndThenLeaves() throws InterruptedException {
    InMemoryLink link = joinTwo();
    queue.post(new Event.DrainRequested());
    turns(1);
    assertThat(left).isFalse();

    now += 1_100 * MILLI_NANOS;
    turns(1);
    now += 100 * MILLI_NANOS;
    turns(1);

    assertThat(left).isTrue();
    MacAddress client = new MacAddress(0x0200_0000_0077L);
    link.deliver(
        WitnessProbe.frame(ServiceIp.of("192.0.2.80").address(), client, List.of()).orElseThrow());
    assertThat(table.all())
        .singleElement()
        .extracting(port -> port.responder().counters().dropped(FrameDropReason.NOT_OWNED))
        .isEqualTo(1L);
  }

  @Test
  void messagesThatCannotBeReadAreToldAndHarmless() throws InterruptedException {
    joinTwo();
    membership.receive(other, new byte[] {1, 2, 3}, now);
    turns(1);
    notifications.close();

    assertThat(notes).contains(new Note.BadMessage("n2", "unreadable"));
  }

  /** Both members are settled, and n2 confirms whatever n1 says. */
  private InMemoryLink joinTwo() throws InterruptedException {
    membership.start(peer -> {});
    String two = Configs.THREE.replace("  - {name: n3, address: 192.0.2.3}\n", "");
    Event.PlanChanged change = FilePlan.of(Configs.extended(two), Peering.NONE);
    queue.post(
        routes.isEmpty()
            ? change
            : Cast.planChanged(change.plan(), Configs.clusterPolicy(), false));
    turns(2);
    ports.seen(FakeOpener.up("eth0"));
    ViewId first = new ViewId(self, 1);
    membership.install(new View(first, List.of(self, other), List.of()), now);
    turns(queue.depth());
    Description description = new Description(true, false, new TreeSet<>(List.of("eth0")));
    membership.receive(other, PeerMessageCodec.encode(described(1, description)), now);
    for (int i = 0; i < 30; i++) {
      now += 50 * MILLI_NANOS;
      confirmAll();
      // Where an event waits a turn does not: this clock is not the one that it would wait by.
      while (queue.depth() > 0) {
        turns(1);
      }
    }
    return opener.opened.getFirst();
  }

  /** Returns a description in the first view, with the one field that every speaker sends. */
  private PeerMessage described(long sequence, Description description) {
    var said =
        PeerMessage.Described.ofThisRelease(
            sequence, new ViewId(self, 1), description, true, new TreeSet<>());
    return new PeerMessage.Extended(
        said, new TreeMap<>(Map.of(FieldCodec.LINK_REPORTS, List.of((byte) 0))));
  }

  private void confirmAll() {
    long last = 0;
    for (ScriptedMembership.Sent sent : membership.sent()) {
      if (sent.message() instanceof PeerMessage.Described described) {
        last = described.sequence();
      } else if (sent.message() instanceof PeerMessage.Extended extended) {
        last = extended.described().sequence();
      }
    }
    membership.receive(other, PeerMessageCodec.encode(new PeerMessage.Applied(last)), now);
  }

  private SpeakerStatus status() throws InterruptedException {
    List<SpeakerStatus> answer = new ArrayList<>();
    Thread asking = Thread.ofVirtual().start(() -> answer.add(loop.status(Duration.ofSeconds(20))));
    while (asking.isAlive()) {
      turns(1);
    }
    asking.join();
    return answer.getFirst();
  }

  private void turns(int count) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      loop.turn();
    }
  }
}
