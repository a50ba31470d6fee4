package dev.starling.core.absence.primary.probe;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.core.absence.primary.edge.PrimaryRequest.Echo;
import dev.starling.core.absence.primary.protocol.Facts.Witness;
import dev.starling.core.announce.l2.LinkTable;
import dev.starling.core.health.linkcheck.LinkChecks;
import dev.starling.core.step.OwnLinks;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.hosts.HostEvidence;
import dev.starling.core.step.hosts.WatchedHost;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides when the peers' hosts and this host's witnesses are probed for the sake of a primary, and
 * hands the replies to each {@link PrimaryHostProbe}.
 *
 * <p>A standby is promoted when the primary's host has been silent for {@code takeoverDelay}.
 * Suppose that the standby n2 is itself cut off or paused for that long. It would hear nothing
 * either, and be promoted beside a healthy n1. So a silence counts only while n2 runs, and has a
 * majority, or half of the hosts and no silent <i>witness</i> (usually the router). Otherwise it
 * begins again.
 *
 * <p>The probes run only while a decision depends on them. They also carry this host's notices of
 * its own demotions. While all is well, the cards behind a router are tested every 10 s, because a
 * firewall there would make a living host look dead. See {@code PrimaryHostProbesTest} and {@code
 * PrimarySimTest.theWitnessDecidesATieOfFour}.
 */
public final class PrimaryHostProbes {
  /** While probes are under way, the replies are collected this often. */
  public static final long TICK_NANOS = 100_000_000L;

  private static final long ROUND_NANOS = 2 * TICK_NANOS;

  /** The time between two tests of the members' cards; it is short while one has failed. */
  private static final long TEST_NANOS = 10_000_000_000L;

  private static final long RETEST_NANOS = 1_000_000_000L;

  /** New notices are sent in bulk for this many rounds. Later each round repeats one. */
  private static final int BULK_ROUNDS = 25;

  private static final int BULK_NOTICES = 32;

  /**
   * The state of the group.
   *
   * @param present the peers that are members
   * @param leased whether they have heard this host lately
   * @param hosts how many hosts count for a quorum
   * @param needed whether any decision depends on the probes
   * @param breaksTies whether a tie is possible, and no fence decides it
   */
  public record Group(
      Set<String> present, boolean leased, int hosts, boolean needed, boolean breaksTies) {
    private boolean hasMajority() {
      return leased && 2 * (present.size() + 1) > hosts;
    }

    private boolean misses(String peer) {
      return !leased || !present.contains(peer);
    }

    private boolean isTied() {
      return leased && 2 * (present.size() + 1) == hosts;
    }
  }

  /** The message of this host's ordinary echoes, by which a peer knows it at any source address. */
  private final long signature;

  private final TieLinks links;
  private final HostEvidence.Reader reader;
  private final SortedMap<String, PrimaryHostProbe> hosts = new TreeMap<>();
  private Map<String, ServiceIp> addresses = Map.of();

  private boolean probing;
  private long tickNanos = Instants.NEVER;
  private long roundNanos;
  private long testedNanos = Instants.NEVER;

  private List<Long> notices = List.of();
  private int noticeRounds;
  private int nextNotice;

  public PrimaryHostProbes(
      String node, LinkTable table, LinkChecks checks, OwnLinks own, HostEvidence evidence) {
    reader = evidence.newReader();
    signature = MemberId.hash(node);
    links = new TieLinks(table, checks, own);
  }

  /** Returns the probe of a peer, which begins with the first call. */
  public PrimaryHostProbe of(String peer, long nowNanos) {
    PrimaryHostProbe host = hosts.computeIfAbsent(peer, _ -> new PrimaryHostProbe(links, nowNanos));
    host.locate(addresses.get(peer));
    return host;
  }

  /** Ends the probes of all other hosts. */
  public void retain(Set<String> peers) {
    hosts.keySet().retainAll(peers);
  }

  public void plan(Event.PlanChanged changed) {
    links.plan(changed);
  }

  public void record(Event event, long nowNanos) {
    links.record(event);
    switch (event) {
      case Event.PrimaryReported(PrimaryReport.Configured configured) -> {
        addresses = configured.peers();
        hosts.forEach((peer, host) -> host.locate(addresses.get(peer)));
      }
      case Event.PrimaryReported(PrimaryReport.EchoHeard echo) -> heard(echo, nowNanos);
      case Event.HostsProbed _ -> hosts.values().forEach(host -> host.probed(nowNanos));
      default -> {}
    }
  }

  private void heard(PrimaryReport.EchoHeard echo, long nowNanos) {
    hosts.forEach(
        (peer, host) -> {
          if (echo.reply() && host.has(echo.source())) {
            host.replied(echo.source(), echo.stamp(), nowNanos);
          } else if (!echo.reply() && echo.message() == MemberId.hash(peer)) {
            host.speakerHeard(nowNanos);
          }
        });
  }

  /** Sets the messages by which this host confirms its demotions to the missing peers. */
  public void setNotices(List<Long> next) {
    noticeRounds = next.equals(notices) ? noticeRounds : 0;
    notices = next;
  }

  /**
   * Sends the probes that are due, and brings the silences up to date. A silence counts only while
   * this host is in a position to hear the peer.
   */
  public void update(Group group, long pausedNanos, long nowNanos, StepEffects out) {
    links.review(group.hasMajority(), nowNanos);
    boolean begins = group.needed && !probing;
    probing = group.needed;
    if (begins) {
      links.witnessed().forEach(link -> link.beginProbes(nowNanos));
      tickNanos = nowNanos;
      roundNanos = nowNanos;
    }
    boolean listens =
        probing
            && !begins
            && (group.hasMajority() || (group.isTied() && witness(nowNanos) != Witness.SILENT));
    hosts.forEach(
        (peer, host) -> {
          if (listens && !group.present.contains(peer)) {
            // A timer is always a little late, and an echo waits in the socket meanwhile.
            host.skip(pausedNanos > TICK_NANOS ? pausedNanos : 0, nowNanos);
          } else {
            host.restart(nowNanos);
          }
        });
    List<WatchedHost> watched = new ArrayList<>();
    hosts.forEach(
        (peer, host) -> watched.addAll(host.watch(probing && group.misses(peer), nowNanos)));
    reader.follow(watched, out::frame);

    List<Echo> echoes = new ArrayList<>();
    boolean ticks = Instants.hasCome(tickNanos, nowNanos);
    if (ticks && probing) {
      probe(group, nowNanos, echoes, out);
    }
    test(group, nowNanos, echoes);
    if (ticks || !echoes.isEmpty()) {
      tickNanos = probing || !echoes.isEmpty() ? nowNanos + TICK_NANOS : Instants.NEVER;
      out.send(new Effect.ServePrimaries(new PrimaryRequest.Echoes(echoes)));
    }
  }

  private void probe(Group group, long nowNanos, List<Echo> echoes, StepEffects out) {
    if (!group.hasMajority()) {
      links.witnessed().forEach(link -> link.probe(nowNanos, out));
    }
    if (Instants.hasCome(roundNanos, nowNanos)) {
      roundNanos = nowNanos + ROUND_NANOS;
      List<Long> messages = nextMessages();
      hosts.forEach(
          (peer, host) -> {
            if (group.misses(peer)) {
              host.probe(messages, nowNanos, echoes);
              host.notifyOnLink(messages.subList(1, messages.size()), nowNanos, echoes);
            }
          });
    }
  }

  /** Returns the signature, and after it the notices of this round. */
  private List<Long> nextMessages() {
    List<Long> messages = new ArrayList<>(List.of(signature));
    int count = Math.min(notices.size(), noticeRounds < BULK_ROUNDS ? BULK_NOTICES : 1);
    noticeRounds = Math.min(noticeRounds + 1, BULK_ROUNDS);
    for (int i = 0; i < count; i++) {
      nextNotice = (nextNotice + 1) % notices.size();
      messages.add(notices.get(nextNotice));
    }
    return messages;
  }

  private void test(Group group, long nowNanos, List<Echo> echoes) {
    if (!group.breaksTies || !group.hasMajority()) {
      return;
    }
    List<PrimaryHostProbe> members =
        group.present.stream().sorted().map(peer -> of(peer, nowNanos)).toList();
    boolean passed = members.stream().allMatch(PrimaryHostProbe::areAllCardsReachable);
    if (testedNanos == Instants.NEVER
        || nowNanos - testedNanos >= (passed ? TEST_NANOS : RETEST_NANOS)) {
      members.forEach(host -> host.test(signature, nowNanos, echoes));
      testedNanos = echoes.isEmpty() ? Instants.NEVER : nowNanos;
    }
  }

  public boolean isProbing() {
    return probing;
  }

  /** Returns the state of the witnesses since the probes began. */
  public Witness witness(long nowNanos) {
    return probing ? links.witness(nowNanos) : Witness.LATE;
  }

  public boolean hasWitness() {
    return links.witnessed().findAny().isPresent();
  }

  /** Returns the cards that this host declares. */
  public List<ProbedCard> cards() {
    return links.cards();
  }

  public long deadlineNanos() {
    return tickNanos;
  }
}
