package dev.starling.kube.deadnode.avoid;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.kube.deadnode.hosts.Baseline;
import dev.starling.kube.deadnode.hosts.HostProbeResult;
import dev.starling.kube.deadnode.hosts.Timer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides, for this node alone, which other hosts are silent, so that its flows can avoid their
 * Pods. Not thread-safe.
 *
 * <p>n1 no longer hears n3's speaker. That may be an upgrade, during which n3's Pods serve on, so
 * n1 probes n3's kernel for as long as the speaker is suspected or absent. A node without a speaker
 * is probed all the time. One missed probe makes new flows avoid n3's Pods. The steps that do harm
 * if n3 lives need more misses and more time ({@link Stage}), and n3 must have left the view. They
 * also need n1's own port to work, or a node with a pulled cable would find all others dead and end
 * its clients' connections.
 *
 * <p>Silence counts only on the way of the host's {@link Baseline}, or on ARP and neighbour
 * solicitation while there is none yet. A host that answers nothing while its speaker is heard is
 * reported, and never counts as silent.
 *
 * <p>{@code SilentHostsSimTest} has the cases, such as {@code
 * aDeathPassesThroughTheStagesAndEndsWithAnAnswer} and {@code aFirewallIsReportedAndIsNoSilence}.
 */
public final class SilentHosts {
  /** How long a probe waits for its answer. */
  public static final long PROBE_MILLIS = 100;

  /** The silence after which connections are reset, as for a dead owner. */
  private static final long DEAD_MILLIS = 2_000;

  /** Between any two probes, whose replies share a rate limit with the link checks. */
  private static final long GAP_MILLIS = 20;

  /** The probe interval per member and absent host, for about 100 probes a second in total. */
  private static final long SHARE_MILLIS = 10;

  private static final long PAUSE_MAX_MILLIS = 5_000;
  private static final long LONG_SILENCE_MILLIS = 60_000;
  private static final long BARE_MILLIS = 500;
  private static final long SLOW_MILLIS = 1_000;
  private static final long BASELINE_RETRY_MILLIS = 30_000;

  /** A firewall may begin to drop the TCP probes at any time. */
  private static final long BASELINE_MILLIS = 600_000;

  /** After this many answers (about ten minutes) a shutdown is unlikely, and probing slows down. */
  private static final int ANSWERS_MAX = 6_000;

  /** How long a host is watched after its speaker's Pod has gone, as in a graceful shutdown. */
  private static final long RETAIN_MILLIS = 600_000;

  /** What a silence justifies. Each stage includes those before it. */
  public enum Stage {
    /** New flows avoid the host's Pods. That costs nothing if it is wrong. */
    AVOID,
    /** UDP flows and unanswered SYNs get a new backend. */
    REDRAW,
    /** The connections of outside clients end. */
    RESET
  }

  private static final class Peer {
    final Timer pause = new Timer();
    final Timer retained = new Timer();
    List<ServiceIp> addresses = List.of();
    @Nullable HostProbe pending;
    final Baseline baseline = new Baseline();
    @Nullable Stage stage;
    boolean expected;
    boolean heard;

    /** The node has no speaker, so only probes tell of its death. */
    boolean bare;

    boolean missedOnce;

    int answers;

    /** The missed probes in a row that count towards a higher stage, up to three. */
    int misses;

    long sinceNanos;

    boolean needsProbe() {
      return pending == null
          && !addresses.isEmpty()
          && (!heard || baseline.way() != HostProbeResult.Way.NEIGHBOUR);
    }
  }

  private final SortedMap<String, Peer> peers = new TreeMap<>();
  private final Timer gap = new Timer();
  private Set<String> members = Set.of();

  /** Takes the addresses of the other nodes, and the names of those with a speaker's Pod. */
  public void expect(Map<String, List<ServiceIp>> hosts, Set<String> speakers, long nowNanos) {
    hosts.keySet().forEach(node -> peers.computeIfAbsent(node, _ -> new Peer()));
    peers.forEach(
        (node, peer) -> {
          if (peer.expected) {
            peer.retained.start(nowNanos, RETAIN_MILLIS);
          }
          peer.expected = speakers.contains(node);
          peer.bare = !peer.expected && !peer.retained.isRunning(nowNanos);
          // A new Pod has no address at first.
          List<ServiceIp> next = hosts.getOrDefault(node, List.of());
          if (!next.isEmpty() && !next.equals(peer.addresses)) {
            peer.addresses = next;
            peer.baseline.forgetWay();
            startOver(peer);
          }
        });
    peers.entrySet().removeIf(it -> it.getValue().bare && !hosts.containsKey(it.getKey()));
  }

  /** Takes the view and the failure detector's suspicions. */
  public void observe(Predicate<String> member, Predicate<String> suspected) {
    members = peers.keySet().stream().filter(member).collect(Collectors.toSet());
    peers.forEach(
        (node, peer) -> {
          boolean heard = member.test(node) && !suspected.test(node);
          if (heard != peer.heard) {
            peer.heard = heard;
            peer.answers = 0;
            startOver(peer);
          }
        });
  }

  private static void startOver(Peer peer) {
    peer.pending = null;
    peer.stage = null;
    peer.misses = 0;
    peer.missedOnce = false;
    peer.pause.stop();
  }

  /** Starts the probe that is due, if any. The caller sends it, and calls {@link #probed}. */
  public Optional<HostProbe> startProbe(long nowNanos) {
    if (gap.isRunning(nowNanos)) {
      return Optional.empty();
    }
    return peers.entrySet().stream()
        .filter(it -> it.getValue().needsProbe() && !it.getValue().pause.isRunning(nowNanos))
        .min(Comparator.comparing(it -> it.getValue().heard || it.getValue().bare))
        .map(
            it -> {
              var probe = new HostProbe(it.getKey(), it.getValue().addresses, nowNanos);
              it.getValue().pending = probe;
              gap.start(nowNanos, GAP_MILLIS);
              return probe;
            });
  }

  /**
   * Takes a result.
   *
   * @param connected false if this node's own port may explain a silence
   */
  public void probed(HostProbe probe, HostProbeResult result, boolean connected, long nowNanos) {
    Peer peer = peers.get(probe.node());
    if (peer == null || !probe.equals(peer.pending)) {
      return;
    }
    peer.pending = null;
    if (result.answered() != null) {
      startOver(peer);
      peer.baseline.learn(result);
      peer.answers = Math.min(peer.answers + 1, ANSWERS_MAX);
    } else if (peer.heard) {
      peer.baseline.learn(result);
      peer.pause.start(
          nowNanos, peer.baseline.ignoresProbes() ? BASELINE_RETRY_MILLIS : SLOW_MILLIS);
      return;
    } else if (peer.bare && !peer.missedOnce) {
      // No missing heartbeat confirms this miss.
      peer.missedOnce = true;
      return;
    } else if (isSilence(peer, result)) {
      missed(peer, connected && !members.contains(probe.node()), probe.sentNanos());
    }
    peer.pause.start(probe.sentNanos(), pauseMillis(peer, nowNanos));
  }

  /** Every neighbour answers ARP, but a firewall may drop each TCP probe. */
  private static boolean isSilence(Peer peer, HostProbeResult result) {
    return peer.baseline.way() == null
        ? !peer.baseline.ignoresProbes() && result.tried().contains(HostProbeResult.Way.NEIGHBOUR)
        : peer.baseline.showsSilence(result);
  }

  /** Escalates by both misses and time, so that a pause of this process alone resets nothing. */
  private static void missed(Peer peer, boolean conclusive, long sentNanos) {
    peer.sinceNanos = peer.misses == 0 ? sentNanos : peer.sinceNanos;
    peer.misses = conclusive ? Math.min(peer.misses + 1, 3) : 0;
    if (peer.misses == 3
        && Instants.millisBetween(peer.sinceNanos, sentNanos) >= DEAD_MILLIS - PROBE_MILLIS) {
      peer.stage = Stage.RESET;
    } else {
      peer.stage = peer.misses > 1 ? Stage.REDRAW : Stage.AVOID;
    }
  }

  private long pauseMillis(Peer peer, long nowNanos) {
    if (peer.heard) {
      return BASELINE_MILLIS;
    }
    if (peer.misses == 1) {
      return PROBE_MILLIS;
    }
    long absent =
        peers.values().stream().filter(it -> it.bare == peer.bare).count()
            - (peer.bare ? 0 : members.size());
    long share = absent * Math.max(2 * GAP_MILLIS, SHARE_MILLIS * (members.size() + 1));
    if (peer.bare) {
      // A TCP probe may leave a line in the kubelet's log, and one without an answer is useless.
      // But only a probe ends the refusal of a silent host's Pods.
      long otherMillis = peer.stage == null ? PAUSE_MAX_MILLIS : SLOW_MILLIS;
      return Math.max(
          share, peer.baseline.way() == HostProbeResult.Way.NEIGHBOUR ? BARE_MILLIS : otherMillis);
    }
    boolean old =
        peer.misses > 0 && Instants.millisBetween(peer.sinceNanos, nowNanos) > LONG_SILENCE_MILLIS;
    return Math.clamp(
        share, old || peer.answers == ANSWERS_MAX ? SLOW_MILLIS : PROBE_MILLIS, PAUSE_MAX_MILLIS);
  }

  /** Returns the stage of each silent host. */
  public Map<String, Stage> stages() {
    Map<String, Stage> stages = new TreeMap<>();
    peers.forEach(
        (node, peer) -> Optional.ofNullable(peer.stage).ifPresent(it -> stages.put(node, it)));
    return stages;
  }

  /** Returns the addresses of each host. */
  Map<String, List<ServiceIp>> addresses() {
    return peers.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().addresses));
  }

  /** Returns the members whose death would go unnoticed, because their hosts answer no probe. */
  public List<String> unprobed() {
    return peers.entrySet().stream()
        .filter(it -> it.getValue().heard && it.getValue().baseline.ignoresProbes())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns how soon a probe is due; {@link Long#MAX_VALUE} for never. */
  public long restMillis(long nowNanos) {
    return peers.values().stream()
        .filter(Peer::needsProbe)
        .mapToLong(
            it -> 1 + Math.max(it.pause.remainingMillis(nowNanos), gap.remainingMillis(nowNanos)))
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
