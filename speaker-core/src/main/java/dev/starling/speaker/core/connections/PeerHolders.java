package dev.starling.speaker.core.connections;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.FieldCodec;
import dev.starling.speaker.core.cluster.MemberTable;
import dev.starling.speaker.core.time.Instants;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The members' reports, and the last report of each node whose speaker is gone. */
final class PeerHolders {
  private static final int ABSENT_MAX = 16;

  /** A host that is shut down this long after its speaker still has its clients woken. */
  private static final long REMEMBERED_NANOS = 60_000_000_000L;

  /** A dead host's IP may wait this long for its next owner, which then wakes the clients. */
  private static final long DEAD_NANOS = 10_000_000_000L;

  /** A node that is back stays a tail until every member has it in the ring. */
  private static final long RETURNED_NANOS = 1_000_000_000L;

  /** A node whose speaker has left the view. */
  static final class Absent {
    final String node;
    final HolderReport report;
    final long sinceNanos;

    /** The IPs whose connections it may still have, with the end of each drain. */
    final Map<Integer, Long> held = new HashMap<>();

    /** What it held when it fell silent; the cause may be this node's own port. */
    final Map<Integer, Long> suspended = new HashMap<>();

    final Set<ServiceIp> reset = new HashSet<>();
    long forgetNanos;
    boolean dead;

    Absent(String node, HolderReport report, long nowNanos) {
      this.node = node;
      this.report = report;

      sinceNanos = nowNanos;
      forgetNanos = nowNanos + REMEMBERED_NANOS;
    }
  }

  private final String self;
  private final MemberTable members;
  private final SortedMap<String, HolderReport> live = new TreeMap<>();
  private final List<Absent> absent = new ArrayList<>();
  private Map<String, List<Byte>> fields = Map.of();

  PeerHolders(String self, MemberTable members) {
    this.self = self;
    this.members = members;
  }

  SortedMap<String, HolderReport> live() {
    return live;
  }

  /** Returns the last to leave first: when it stopped, it left a rule that leads to the others. */
  List<Absent> absent() {
    return absent;
  }

  /**
   * Follows the members' descriptions.
   *
   * @param addressNanos how long a managed address outlasts a speaker that did not stop
   */
  void read(Collection<KeptIp> ips, boolean starting, long addressNanos, long nowNanos) {
    Map<String, HolderReport> before = new TreeMap<>(live);
    Map<String, List<Byte>> next = members.field(FieldCodec.CONNECTIONS);
    live.keySet().retainAll(next.keySet());
    next.forEach(
        (node, field) -> {
          if (!field.equals(fields.get(node))) {
            live.compute(node, (_, _) -> HolderReport.decode(field));
          }
        });
    fields = next;
    before.forEach(
        (node, report) -> {
          if (report.ready() && !isReady(node)) {
            remember(new Absent(node, report, nowNanos), ips, addressNanos);
          }
        });
    for (HolderReport.Absence told : starting ? told().toList() : List.<HolderReport.Absence>of()) {
      if (!told.node().equals(self)
          && members.knownNodes().contains(told.node())
          && absent.stream().noneMatch(it -> it.node.equals(told.node()))) {
        remember(
            new Absent(told.node(), told.last(), nowNanos - told.ageMillis() * 1_000_000L),
            ips,
            addressNanos);
      }
    }
    for (Absent each : absent) {
      if (isReady(each.node)) {
        each.forgetNanos = Instants.earlier(each.forgetNanos, nowNanos + RETURNED_NANOS);
      }
    }
  }

  /** A member that has dropped the setting removes its addresses, so its clients would hang. */
  void forgetDisabled(Predicate<String> settled) {
    absent.removeIf(
        it -> settled.test(it.node) && !live.containsKey(it.node) && members.hasAllFields());
  }

  private Stream<HolderReport.Absence> told() {
    return live.values().stream().flatMap(it -> it.absent().stream());
  }

  private boolean isReady(String node) {
    HolderReport report = live.get(node);
    return report != null && report.ready();
  }

  private void remember(Absent gone, Collection<KeptIp> ips, long addressNanos) {
    for (KeptIp ip : ips) {
      if (gone.report.holds(ip.key())) {
        boolean expires = ip.managed() && !gone.report.stopping();
        long untilNanos =
            gone.sinceNanos
                + Math.min(ip.afterStopNanos(), expires ? addressNanos : Long.MAX_VALUE);
        gone.held.put(ip.key(), untilNanos);
        gone.forgetNanos = Instants.later(gone.forgetNanos, untilNanos);
      }
    }
    absent.removeIf(it -> it.node.equals(gone.node));
    absent.addFirst(gone);
    absent.sort(Comparator.comparingLong(it -> gone.sinceNanos - it.sinceNanos));
    if (absent.size() > ABSENT_MAX) {
      absent.removeLast();
    }
  }

  /**
   * Ends the drains of absent hosts that are dead or out of time, and returns the next such time.
   */
  long expire(HostSilence silence, long nowNanos) {
    absent.removeIf(each -> Instants.hasCome(each.forgetNanos, nowNanos));
    long next = Instants.NEVER;
    for (Absent each : absent) {
      boolean dead = silence.isDead(each.node);
      if (dead && !each.dead) {
        each.forgetNanos = nowNanos + DEAD_NANOS;
        each.suspended.putAll(each.held);
      } else if (!dead && each.dead && !isReady(each.node)) {
        each.held.putAll(each.suspended);
        each.forgetNanos = each.held.values().stream().reduce(each.forgetNanos, Instants::later);
      }
      each.dead = dead;
      each.held.values().removeIf(until -> dead || Instants.hasCome(until, nowNanos));
      next =
          each.held.values().stream()
              .reduce(Instants.earlier(next, each.forgetNanos), Instants::earlier);
    }
    return next;
  }

  /** Returns the absent holders while a member starts, which cannot know of them. */
  List<HolderReport.Absence> absences(long viewNanos) {
    if (members.others().stream().allMatch(member -> isReady(members.nameOf(member)))) {
      return List.of();
    }
    return absent.stream()
        .filter(it -> !it.held.isEmpty())
        .map(
            it ->
                new HolderReport.Absence(
                    it.node,
                    Math.clamp(
                        Instants.millisBetween(it.sinceNanos, viewNanos), 0, Integer.MAX_VALUE),
                    it.report))
        .toList();
  }

  boolean isHeldByAbsent(KeptIp ip) {
    return absent.stream().anyMatch(it -> it.held.containsKey(ip.key()));
  }

  /** Whether a member holds the IP. */
  boolean isHeld(ServiceIp ip) {
    int key = HolderReport.key(ip);
    return live.values().stream().anyMatch(it -> it.holds(key));
  }

  /** Whether this node's previous speaker held the IP, as far as the members know. */
  boolean wasHeldHere(KeptIp ip) {
    return told().anyMatch(it -> it.node().equals(self) && it.last().holds(ip.key()));
  }

  /** Returns the last report of a ready speaker, because a starting one may know no card yet. */
  HolderReport reportOf(String node) {
    HolderReport report = live.get(node);
    return report != null && report.ready()
        ? report
        : absent.stream()
            .filter(it -> it.node.equals(node))
            .findFirst()
            .map(it -> it.report)
            .orElseGet(() -> Objects.requireNonNull(report));
  }
}
