package dev.starling.membership.diagnose;

import dev.starling.membership.Peer;
import dev.starling.membership.PeerProblem;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Turns the evidence into problems, and chooses the peers to send inquiries to. A cause is reported
 * only after it has lasted for a while, so that a start, a stop or a failover reports nothing. It
 * ends with its evidence. Not thread-safe: one thread calls {@link #round} every {@link
 * #ROUND_MILLIS}.
 */
public final class Diagnoser {
  /** The time between two rounds. Evidence counts for five, so a lost datagram does no harm. */
  public static final long ROUND_MILLIS = 250;

  private static final long WINDOW_NANOS = 1_250_000_000L;

  /** With many peers, evidence counts for this part of the time in which all get an inquiry. */
  private static final double WINDOW_TURNS = 1.25;

  /** How long a cause must last to be reported: longer than a single datagram counts. */
  private static final long REPORT_DELAY_NANOS = 1_500_000_000L;

  /**
   * How long an unexpected host must send to be reported. On Kubernetes a new speaker may send
   * before the others have heard of its Pod.
   */
  private static final long FOREIGN_HOST_DELAY_NANOS = 3_000_000_000L;

  /**
   * How long a peer that is heard must stay outside the view to be reported: longer than a failed
   * join, a change of coordinator and a merge together.
   */
  private static final long NOT_JOINED_DELAY_NANOS = 10_000_000_000L;

  /** The delay before the first inquiry to a peer. A normal join or failover ends sooner. */
  private static final long INQUIRY_DELAY_NANOS = 750_000_000L;

  /**
   * The most inquiries in a round. Each costs two replies, and those to a dead host wait in the
   * kernel for three seconds and fill the socket.
   */
  private static final int PER_ROUND = 8;

  /** A round is late if it begins this long after the one before. */
  private static final long LATE_ROUND_NANOS = (ROUND_MILLIS + 50) * 1_000_000;

  /** A late round adds two to the lateness, and any other subtracts one. */
  private static final int LATENESS_STARVED = 5;

  private static final int LATENESS_MAX = 20;
  private static final int SMALL_PEERS = 4;

  private final Peer self;
  private final ClusterNotice notice;
  private final Messages messages;
  private final HeardSenders evidence;
  private Map<List<String>, Long> causeSinceNanos = Map.of();
  private Map<InetSocketAddress, Long> troubledSinceNanos = Map.of();
  private int turn;
  private int budget = PER_ROUND;
  private long slowUntilNanos;
  private long roundNanos;
  private int lateness;
  private boolean starved;

  /**
   * The result of a round.
   *
   * @param inquiries to seal and send, each to a peer's cluster port
   * @param notices the peers that get {@link #notice}
   */
  public record Round(
      List<PeerProblem> problems,
      Map<InetSocketAddress, Inquiry> inquiries,
      List<InetSocketAddress> notices) {}

  /** Diagnoses for the speaker {@code self} of {@code cluster}. */
  public Diagnoser(Peer self, String cluster, HeardSenders evidence) {
    this.self = self;
    this.evidence = evidence;
    notice = ClusterNotice.of(self.address().getPort(), cluster);
    messages = new Messages(self, cluster);
  }

  /** The unsealed datagram that lets a peer tell a wrong cluster name from a wrong key. */
  public ClusterNotice notice() {
    return notice;
  }

  /**
   * Runs one round.
   *
   * @param peers the expected peers
   * @param members the members of the view whose names are known, this speaker included
   */
  public Round round(List<PeerFacts> peers, List<Peer> members, long nowNanos) {
    PeerCase.Context context = context(peers, nowNanos);
    List<PeerProblem> found = new ArrayList<>(duplicates(members));
    Map<InetSocketAddress, PeerCase> troubled = new LinkedHashMap<>();
    Set<InetSocketAddress> tracked = new HashSet<>();
    for (PeerFacts facts : peers) {
      InetSocketAddress address = facts.peer().address();
      tracked.add(address);
      PeerEvidence seen = evidence.track(address, nowNanos);
      PeerCase peer = new PeerCase(context, facts, seen);
      seen.own = peer.ownInquiry();
      peer.problem().ifPresent(found::add);
      if (peer.isTroubled()) {
        troubled.put(address, peer);
      }
    }
    evidence.retain(tracked);
    evidence.foreignHostsSince(context.sinceNanos()).stream()
        .map(messages::foreignHost)
        .forEach(found::add);
    return inquire(lasting(found, nowNanos - context.sinceNanos(), nowNanos), troubled, nowNanos);
  }

  /**
   * Divides the inquiries of the next rounds by {@code slowdown}, because this speaker runs late.
   * Evidence counts as much longer, so that unread or rare replies do not look like a firewall.
   */
  public void slowDown(int slowdown, int peers, long nowNanos) {
    int allowed = Math.max(1, PER_ROUND / slowdown);
    // The evidence of the slow rounds must last until each peer has had a newer inquiry.
    if (allowed <= budget || nowNanos - slowUntilNanos >= 0) {
      budget = allowed;
      slowUntilNanos = nowNanos + windowNanos(peers);
    }
  }

  /**
   * Whether to leave this round out, because most recent rounds of a large cluster began late.
   * Unread datagrams would then look like a firewall, and inquiries would add to the load.
   */
  public boolean isStarved() {
    return starved;
  }

  /** Notes how late this round begins. While {@link #isStarved}, it also drops the evidence. */
  public void beginRound(int peers, long nowNanos) {
    // Rounds are rare while there is no work.
    boolean late = (starved || !isIdle()) && nowNanos - roundNanos > LATE_ROUND_NANOS;
    roundNanos = nowNanos;
    lateness = late ? Math.min(lateness + 2, LATENESS_MAX) : Math.max(lateness - 1, 0);
    starved = peers > SMALL_PEERS && lateness > (starved ? 0 : LATENESS_STARVED);
    if (starved) {
      causeSinceNanos = Map.of();
      troubledSinceNanos = Map.of();
      evidence.restart(nowNanos);
    }
  }

  private long windowNanos(int peers) {
    return Math.max(WINDOW_NANOS, (long) (WINDOW_TURNS * ROUND_MILLIS * 1e6 * peers / budget));
  }

  /** Whether the last round found no problem, not even a pending one, and no peer to inquire of. */
  public boolean isIdle() {
    return causeSinceNanos.isEmpty() && troubledSinceNanos.isEmpty();
  }

  private PeerCase.Context context(List<PeerFacts> peers, long nowNanos) {
    Map<String, Peer> byName = new HashMap<>();
    peers.forEach(facts -> byName.put(facts.peer().node(), facts.peer()));
    byName.put(self.node(), self);
    long windowNanos = windowNanos(peers.size());
    return new PeerCase.Context(self, notice, messages, byName, nowNanos - windowNanos);
  }

  private List<PeerProblem> duplicates(List<Peer> members) {
    Map<String, List<Peer>> byName = new LinkedHashMap<>();
    members.forEach(each -> byName.computeIfAbsent(each.node(), _ -> new ArrayList<>()).add(each));
    // A name is a duplicate only at two addresses: a restarted speaker may briefly appear twice.
    return byName.values().stream()
        .filter(same -> same.size() > 1 && Set.copyOf(same).size() > 1)
        .map(messages::nameTwiceInView)
        .toList();
  }

  private List<PeerProblem> lasting(List<PeerProblem> found, long windowNanos, long nowNanos) {
    Map<List<String>, Long> next = new HashMap<>();
    List<PeerProblem> lasting = new ArrayList<>();
    for (PeerProblem problem : found) {
      List<String> key = List.of(problem.cause().name(), problem.peer());
      long sinceNanos = causeSinceNanos.getOrDefault(key, nowNanos);
      next.put(key, sinceNanos);
      long delayNanos =
          switch (problem.cause()) {
            case PEER_NOT_JOINED -> NOT_JOINED_DELAY_NANOS;
            case UNEXPECTED_SENDER -> FOREIGN_HOST_DELAY_NANOS;
            default -> REPORT_DELAY_NANOS;
          };
      // A single datagram counts for the whole window.
      delayNanos += windowNanos - WINDOW_NANOS;
      if (nowNanos - sinceNanos >= delayNanos) {
        lasting.add(problem);
      }
    }
    causeSinceNanos = next;
    return List.copyOf(lasting);
  }

  private Round inquire(
      List<PeerProblem> problems, Map<InetSocketAddress, PeerCase> troubled, long nowNanos) {
    Map<InetSocketAddress, Long> next = new HashMap<>();
    List<Map.Entry<InetSocketAddress, PeerCase>> due = new ArrayList<>();
    for (Map.Entry<InetSocketAddress, PeerCase> peer : troubled.entrySet()) {
      long sinceNanos = troubledSinceNanos.getOrDefault(peer.getKey(), nowNanos);
      next.put(peer.getKey(), sinceNanos);
      if (nowNanos - sinceNanos >= INQUIRY_DELAY_NANOS) {
        due.add(peer);
      }
    }
    troubledSinceNanos = next;
    Map<InetSocketAddress, Inquiry> inquiries = new LinkedHashMap<>();
    List<InetSocketAddress> notices = new ArrayList<>();
    for (Map.Entry<InetSocketAddress, PeerCase> peer : inTurn(due)) {
      inquiries.put(peer.getKey(), peer.getValue().ownInquiry());
      if (peer.getValue().needsNotice()) {
        notices.add(peer.getKey());
      }
    }
    return new Round(problems, inquiries, notices);
  }

  private <T> List<T> inTurn(List<T> all) {
    List<T> chosen = new ArrayList<>();
    for (int i = 0; i < Math.min(budget, all.size()); i++) {
      turn = (turn + 1) % all.size();
      chosen.add(all.get(turn));
    }
    return chosen;
  }
}
