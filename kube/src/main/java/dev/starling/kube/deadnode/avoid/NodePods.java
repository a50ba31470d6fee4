package dev.starling.kube.deadnode.avoid;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.kube.deadnode.hosts.Timer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which Pods of one other node are <i>in doubt</i>: Kubernetes may list them as ready, but
 * they may be gone. This node's flows avoid such Pods.
 *
 * <p><b>The end of a doubt.</b> n3 loses power and boots again. Its host answers long before its
 * Pods run, and the EndpointSlices may still list the old ones. If the doubt ended with the host's
 * silence, their requests would fail again. So it ends for each Pod when that accepts a TCP probe,
 * or when n3 and the API server have been back for a minute, in which the kubelet would have
 * reported it. If the same speaker process is heard again, n3 has not booted, and all doubts end at
 * once. Pods at new addresses wait for the {@link Arrival}.
 *
 * <p><b>The start of a doubt.</b> All of n3's Pods come into doubt when its host falls silent. In a
 * shutdown, however, the Pods end while the host still answers. A failed probe alone does not show
 * that, because a network policy may refuse every probe. So only the <i>canary</i>, one Pod that
 * has accepted before, can raise the alarm. It is probed while n3's speaker is not heard, and two
 * misses put all Pods in doubt.
 *
 * <p>{@code AvoidanceSimTest} has the cases, such as {@code
 * withoutAnApiServerOnlyAProbeEndsTheDoubt} and {@code
 * aCableReleasesAllPodsAtOnceAndAFailedCardEndsNoFlow}.
 */
final class NodePods {
  /** Kubernetes notices a missing kubelet within 50 s, so a Pod that is still ready then serves. */
  static final long NEWS_MILLIS = 60_000;

  /** kube-proxy follows a slice with a delay. */
  private static final long LINGER_MILLIS = 3_000;

  private static final long SEARCH_MILLIS = 2_000;
  private static final long SEARCH_MILLIS_MAX = 600_000;
  private static final int MISSES = 2;
  private static final int UNLISTED_MAX = 1_000;
  private static final int CANDIDATES_MAX = 8;

  private final String node;

  /** The port of each Pod in doubt, or 0. The next one to probe comes first. */
  private final SequencedMap<ServiceIp, Integer> doubted = new LinkedHashMap<>();

  /** Doubted Pods that the slices have dropped. A kubelet that boots lists them as ready again. */
  private final Set<ServiceIp> unlisted = new HashSet<>();

  private final Arrival arrival = new Arrival();

  /** Runs while the kubelet may not have reported its Pods yet. The doubts end with it. */
  private final Timer news = new Timer();

  private final Timer linger = new Timer();
  private final Timer search = new Timer();
  private final Timer pause = new Timer();
  private @Nullable PodProbe canary;

  /** A Pod that has accepted a probe, and will thus show the end of a network fault. */
  private @Nullable PodProbe witness;

  /** The next Pod to try as the canary or the witness. */
  private @Nullable PodProbe candidate;

  private @Nullable PodProbe pending;
  private @Nullable Long process;
  private boolean heard;
  private boolean silent;

  /** Whether the host has just fallen silent or the canary has failed, until the next list. */
  private boolean alarmed;

  /** Whether an alarm has come since the speaker was last heard. */
  private boolean interrupted;

  private boolean answers;
  private boolean waitsForNews;
  private boolean joins;
  private int misses;
  private int searches;
  private int turns;

  /** A node {@code joins} if it appears later than the Pods of the others. */
  NodePods(String node, boolean joins) {
    this.node = node;
    this.joins = joins;
  }

  /**
   * Takes the state of the node, and returns whether its Pods must be {@link #listed} now.
   *
   * @param speaker identifies the process of the node's speaker; null while that is not heard
   */
  boolean observe(@Nullable Long speaker, boolean hostSilent, boolean hasApi, long nowNanos) {
    boolean changed = hostSilent != silent;
    alarmed |= hostSilent && !silent;
    silent = hostSilent;
    if (waitsForNews || !hasDoubts()) {
      news.start(nowNanos, NEWS_MILLIS);
    }
    if (silent || (waitsForNews && arrival.held.isEmpty())) {
      arrival.postpone(nowNanos);
    }
    waitsForNews = silent || !hasApi;
    // The same process proves that the host has not booted.
    boolean survived = speaker != null && !heard && speaker.equals(process);
    if (survived || !news.isRunning(nowNanos)) {
      changed |= hasDoubts() || !arrival.held.isEmpty();
      // A Pod that has outlasted its doubt must not be held back as a new one.
      if ((survived && interrupted) || !doubted.isEmpty()) {
        arrival.end();
      }
      unlisted.clear();
      doubted.clear();
    }
    heard = speaker != null;
    interrupted &= !heard;
    process = heard ? speaker : process;
    return changed;
  }

  /** Whether {@link #listed} needs a Pod beside so many others. At rest, a few suffice. */
  boolean needs(ServiceIp pod, int others) {
    return silent
        || alarmed
        || joins
        || arrival.isOpen()
        || misses >= MISSES
        || doubts(pod)
        || others < CANDIDATES_MAX
        || (witness != null && witness.pod().equals(pod))
        || (canary != null && canary.pod().equals(pod));
  }

  /**
   * Takes the node's ready Pods with their ports.
   *
   * @param host the node's own addresses
   * @param inherited what an earlier speaker avoided
   */
  void listed(
      Map<ServiceIp, Integer> pods, List<ServiceIp> host, Set<ServiceIp> inherited, long nowNanos) {
    if (canary != null && !pods.containsKey(canary.pod())) {
      canary = null;
    }
    alarmed |= canary != null && misses >= MISSES;
    misses = alarmed || canary == null ? 0 : misses;
    if (alarmed) {
      answers = false;
      interrupted = true;
      arrival.begin(Arrival.BOOT_MILLIS, nowNanos);
      news.start(nowNanos, NEWS_MILLIS);
      pause.stop();
      // An earlier probe proves nothing now.
      pending = null;
      if (canary != null) {
        doubted.putFirst(canary.pod(), canary.port());
        canary = null;
      }
    }
    pods.forEach(
        (pod, port) -> {
          if (unlisted.remove(pod) || alarmed || (silent && !answers) || inherited.contains(pod)) {
            doubted.put(pod, port);
          }
        });
    alarmed = false;
    doubted.keySet().stream()
        .filter(it -> !pods.containsKey(it))
        .limit(UNLISTED_MAX - unlisted.size())
        .forEach(unlisted::add);
    if (answers) {
      unlisted.clear();
    }
    if (doubted.keySet().retainAll(pods.keySet())) {
      linger.start(nowNanos, LINGER_MILLIS);
    }
    listArrivals(pods, host, nowNanos);
    if (witness != null && !pods.containsKey(witness.pod()) && !isInTrouble(nowNanos)) {
      witness = null;
    }
    if ((canary == null || witness == null || !unlisted.isEmpty())
        && doubted.isEmpty()
        && arrival.held.isEmpty()
        && !search.isRunning(nowNanos)) {
      searchCanary(pods, nowNanos);
    }
  }

  private void listArrivals(Map<ServiceIp, Integer> pods, List<ServiceIp> host, long nowNanos) {
    Map<ServiceIp, Integer> fresh = new LinkedHashMap<>(pods);
    fresh.keySet().removeIf(it -> host.contains(it) || doubted.containsKey(it));
    if (joins && fresh.isEmpty() && !arrival.isOpen()) {
      arrival.begin(Arrival.JOIN_MILLIS, nowNanos);
    }
    joins = false;
    arrival.listed(fresh, nowNanos);
  }

  private void searchCanary(Map<ServiceIp, Integer> pods, long nowNanos) {
    var open = pods.entrySet().stream().filter(it -> it.getValue() != 0).toList();
    if (!open.isEmpty()) {
      var next = open.get(Math.floorMod(searches, open.size()));
      candidate = new PodProbe(node, next.getKey(), next.getValue());
      search.start(
          nowNanos, Instants.doubled(SEARCH_MILLIS, searches++ / open.size(), SEARCH_MILLIS_MAX));
    }
  }

  /** Returns how soon a probe is due; {@link Long#MAX_VALUE} for never. */
  long restMillis(long nowNanos) {
    return pending != null || next() == null ? Long.MAX_VALUE : pause.remainingMillis(nowNanos);
  }

  private @Nullable PodProbe next() {
    PodProbe watched = heard ? null : canary;
    if (watched != null && (misses > 0 || turns % 2 == 0)) {
      return watched;
    }
    if (witness != null && turns % 2 == 0 && doubted.containsKey(witness.pod())) {
      return witness;
    }
    // New Pods get half of the turns, however many dead ones are still listed.
    return (turns / 2 % 2 == 0
            ? Stream.of(arrival.held, doubted)
            : Stream.of(doubted, arrival.held))
        .flatMap(it -> it.entrySet().stream())
        .filter(it -> it.getValue() != 0)
        .map(it -> new PodProbe(node, it.getKey(), it.getValue()))
        .findFirst()
        .orElse(watched == null ? candidate : watched);
  }

  /** Starts the probe that is due, and returns it. */
  PodProbe startProbe(long pauseMillis, long nowNanos) {
    PodProbe due = Objects.requireNonNull(next());
    pending = due;
    candidate = null;
    turns++;
    pause.start(nowNanos, pauseMillis);
    Stream.of(doubted, arrival.held)
        .filter(it -> it.containsKey(due.pod()))
        .forEach(it -> it.putLast(due.pod(), due.port()));
    return due;
  }

  /**
   * Takes a result, and returns whether the Pods must be {@link #listed} now.
   *
   * @param ofHost whether the Pod has its host's address, so that it proves no Pod network
   */
  boolean probed(PodProbe probe, boolean accepted, boolean ofHost) {
    if (!probe.equals(pending)) {
      return false;
    }
    pending = null;
    witness = accepted && !ofHost ? probe : witness;
    if (probe.equals(canary)) {
      misses = accepted ? 0 : misses + 1;
    } else if (accepted) {
      canary = canary == null ? probe : canary;
      // A server on the host's own address starts before the other Pods.
      answers |= !ofHost;
      searches = ofHost ? searches : 0;
    }
    boolean proven = accepted && doubted.remove(probe.pod()) != null;
    proven |= accepted && !ofHost && arrival.recordReached(probe.pod());
    if (proven || misses > 0) {
      pause.stop();
    }
    return proven || misses >= MISSES;
  }

  boolean doubts(ServiceIp pod) {
    return doubted.containsKey(pod) || unlisted.contains(pod) || arrival.held.containsKey(pod);
  }

  private boolean hasDoubts() {
    return !doubted.isEmpty() || !unlisted.isEmpty();
  }

  /** Whether proxies may still use the address. Afterwards another node's Pod may get it. */
  boolean isListed(ServiceIp pod, long nowNanos) {
    return doubted.containsKey(pod) || linger.isRunning(nowNanos);
  }

  /** Whether a probe that would succeed otherwise still fails. Only that justifies a refusal. */
  boolean isStillDown(long nowNanos) {
    return silent || (witness != null && isListed(witness.pod(), nowNanos));
  }

  boolean isInTrouble(long nowNanos) {
    return silent || hasDoubts() || !arrival.held.isEmpty() || linger.isRunning(nowNanos);
  }

  /** Whether a new Pod would be held back, so that it must be {@link #listed} early. */
  boolean awaitsPods() {
    return arrival.isOpen() && !silent;
  }

  /** Whether a Pod has accepted a probe since the doubt began, so that the node is alive. */
  boolean answers() {
    return answers;
  }
}
