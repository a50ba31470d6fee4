package dev.starling.core.announce.provider;

import static dev.starling.core.announce.provider.CallReport.CALLING;
import static dev.starling.core.announce.provider.CallReport.CONFIRMED;
import static dev.starling.core.announce.provider.CallReport.FAILED;
import static dev.starling.core.announce.provider.CallReport.OWNS;
import static dev.starling.core.announce.provider.CallReport.SERVES;
import static dev.starling.core.announce.provider.CallReport.UNSERVED;

import dev.starling.core.Effect;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows of the provider's route to one IP.
 *
 * <p>Suppose that the IP moves from n1 to n2. The provider sends the traffic to n1 until n2's call
 * takes effect, and n1 would drop it without the address. So n1 <i>keeps</i> the address until n2
 * reports its route as confirmed, and for 2 s more. n2 confirms once it owes no call, and no peer's
 * call runs. See {@code ProviderSimTest.aPlannedMoveTakesOneCallAndLosesNoRequest}.
 */
final class ProvidedIp {
  /** A provider's routers may follow a moment after its API has answered. */
  private static final long LINGER_NANOS = 2_000_000_000L;

  final ServiceIp ip;
  final CallSchedule schedule;
  private final String node;

  /** Each peer's count of ended calls, as far as this node has reacted to them. */
  private final Map<String, Integer> seenCalls = new HashMap<>();

  private Map<String, CallReport> peers = Map.of();
  private Set<String> missing = Set.of();
  private RouteCommand command;
  private @Nullable String owner;

  /** Whether the last election that had an owner chose this node. */
  private boolean wasLastOwner;

  private boolean calling;
  private int calls;
  private String error = "";

  /** Whether the last call that is known to have succeeded was this host's. */
  private boolean routedHere;

  /** Whether the provider may send traffic here. A failed call may take effect too. */
  private boolean mayReceive;

  private boolean kept;
  private boolean restarted;
  private long releaseNanos = Instants.NEVER;

  ProvidedIp(ServiceIp ip, String node, RouteCommand command, long nowNanos) {
    this.ip = ip;
    this.node = node;
    this.command = command;
    schedule = new CallSchedule(nowNanos);
  }

  void configure(RouteCommand next, long nowNanos) {
    if (!next.equals(command)) {
      command = next;
      schedule.startOver("reload", nowNanos);
    }
  }

  void restore(boolean owned) {
    restarted = true;
    if (owned) {
      inherit();
    }
  }

  /** Takes over the route that the previous speaker of this host has set. */
  void inherit() {
    routedHere = true;
    mayReceive = true;
  }

  boolean isOwned() {
    return node.equals(owner);
  }

  void elected(@Nullable String next, long nowNanos) {
    if (node.equals(next) && !wasLastOwner) {
      schedule.startOver("claim", nowNanos);
    } else if (node.equals(next) && !isOwned()) {
      schedule.repeat(nowNanos);
    }
    owner = next;
    wasLastOwner = next == null ? wasLastOwner : isOwned();
  }

  /** Takes the peers' reports, and owes a call after each of theirs. */
  void follow(Map<String, CallReport> reports, long nowNanos) {
    peers.forEach(
        (peer, last) -> {
          if (!reports.containsKey(peer) && (last.has(CALLING) || isNews(peer, last))) {
            schedule.repeat(nowNanos);
            expectUnseenCall(nowNanos);
          }
        });
    peers = reports;
    seenCalls.keySet().retainAll(reports.keySet());
    reports.forEach(
        (peer, report) -> {
          // Files that differ can give two owners, which must not answer each other's calls.
          if (isNews(peer, report) && !(isOwned() && report.has(OWNS))) {
            seenCalls.put(peer, report.calls());
            schedule.repeat(nowNanos);
            if (report.has(FAILED)) {
              expectUnseenCall(nowNanos);
            } else if (report.has(SERVES)) {
              routedHere = false;
            }
          }
        });
  }

  private boolean isNews(String peer, CallReport report) {
    return report.calls() != seenCalls.getOrDefault(peer, 0);
  }

  /**
   * Takes the candidates outside the view. Unless the IP is unique, they may call at any time. A
   * node that has {@code drained} does so only after it has started again behind a partition.
   */
  void miss(Set<String> nodes, Set<String> drained, boolean unique, long nowNanos) {
    Set<String> lost = new HashSet<>(nodes);
    lost.removeAll(drained);
    if (!missing.containsAll(lost) || (!unique && !missing.equals(lost))) {
      expectUnseenCall(nowNanos);
    }
    missing = lost;
    schedule.missNodes(!unique && !nodes.isEmpty(), nowNanos);
  }

  /** A new speaker cannot report what its predecessor did outside the view. */
  void peerJoined(boolean merged, long nowNanos) {
    if (merged || !missing.isEmpty()) {
      schedule.peerJoined(nowNanos);
    } else {
      schedule.peerReturned(nowNanos);
    }
  }

  private void expectUnseenCall(long nowNanos) {
    schedule.expectUnseenCall(nowNanos + command.timeout().toNanos(), nowNanos);
  }

  /**
   * Decides whether this node keeps the address of an IP that it has lost.
   *
   * @param awaitsOwner whether the IP may have an owner that this speaker does not know yet
   */
  void updateAddress(boolean awaitsOwner, long nowNanos) {
    // This host's previous speaker may have kept the address for the owner.
    mayReceive |= restarted && ofOwner().has(UNSERVED);
    restarted &= !isOwned() && !ofOwner().has(OWNS);
    boolean needless = owner == null ? !awaitsOwner : ofOwner().has(CONFIRMED) && !calling;
    if (isOwned() || !mayReceive || !needless) {
      releaseNanos = Instants.NEVER;
    } else if (Instants.hasCome(releaseNanos, nowNanos)) {
      releaseNanos = Instants.NEVER;
      mayReceive = false;
      routedHere = false;
    } else {
      releaseNanos = Instants.earlier(releaseNanos, nowNanos + LINGER_NANOS);
    }
    kept = mayReceive && !isOwned() && (owner != null || awaitsOwner);
  }

  boolean isKept() {
    return kept;
  }

  long releaseNanos() {
    return releaseNanos;
  }

  /**
   * No refresh runs beside a former owner's call, whose end causes a repeat anyway. That call may
   * be waiting to see its route, which the refresh would take away.
   */
  long dueNanos(boolean minority, int ips) {
    boolean waits =
        !schedule.isOwed()
            && peers.values().stream().anyMatch(it -> it.has(CALLING) && !it.has(OWNS));
    return waits ? Instants.NEVER : schedule.dueNanos(minority, ips);
  }

  Effect call(long nowNanos) {
    calling = true;
    mayReceive = true;
    return new RouteIp(ip, command, schedule.start(nowNanos));
  }

  void ended(String failure, long nowNanos) {
    // A reload may have removed and restored the IP during the call.
    if (calling) {
      calling = false;
      calls++;
      error = failure;
      mayReceive = true;
      routedHere |= failure.isEmpty();
      schedule.ended(failure.isEmpty(), routedHere, nowNanos);
    }
  }

  CallReport report() {
    int flags = (calling ? CALLING : 0) | (error.isEmpty() ? 0 : FAILED);
    flags |= routedHere && (isOwned() || kept) ? SERVES : 0;
    if (isOwned()) {
      flags |= OWNS;
      flags |= !schedule.isOwed() && peerWith(CALLING).isEmpty() ? CONFIRMED : 0;
      flags |= !routedHere && peerWith(SERVES).isEmpty() ? UNSERVED : 0;
    }
    return new CallReport(flags, calls);
  }

  CallReport ofOwner() {
    if (owner == null) {
      return CallReport.NONE;
    }
    return isOwned() ? report() : peers.getOrDefault(owner, CallReport.NONE);
  }

  private Optional<String> peerWith(int flag) {
    return peers.entrySet().stream()
        .filter(it -> it.getValue().has(flag))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Returns why the owner's route is not confirmed, for {@link PendingRoute#problem}. */
  String obstacle() {
    return peerWith(SERVES).map(peer -> " " + peer + " keeps the address meanwhile.").orElse("")
        + peerWith(CALLING).map(peer -> " The command still runs on " + peer + ".").orElse("")
        + (error.isEmpty() ? "" : " The last run failed (" + error + ").");
  }
}
