package dev.starling.core.absence.primary;

import dev.starling.core.Effect;
import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.core.absence.primary.edge.TermRecords;
import dev.starling.core.absence.primary.protocol.Facts;
import dev.starling.core.absence.primary.protocol.Memory;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Keeps the term file up to date, and knows what has reached the disk. A <i>term</i> numbers a
 * promotion of a primary.
 *
 * <p>Suppose that n2 is promoted while n1 is off, and then all hosts lose their power. Without the
 * file nobody would remember that, and n1 could be promoted with its old data ({@code
 * PrimarySimTest.theFormerPrimaryIsNotPromotedAfterAPowerCutOfAllHosts}). A write takes time, so
 * the state machine asks {@link #disk} what a boot would read, and runs {@code onClaim} only once
 * its term is there.
 *
 * <p>A write that hangs makes this host unfit, so that another one gets the service.
 *
 * <p>The terms outlast every edit. A service is found by its IPs or by its name, and one that
 * leaves the settings keeps its record: if it returns, an outdated host must still be refused.
 */
final class StoredTerms {
  /** A write that takes longer lets another host have the service. */
  private static final long PATIENCE_MIN_NANOS = 3_000_000_000L;

  private static final long PATIENCE_MAX_NANOS = 60_000_000_000L;

  /** The file keeps this many IPs of services that no host has any more. */
  private static final int RETIRED_MAX = 1_024;

  /** The IPs of one service have equal memories, unless an edit has just joined them. */
  static final Comparator<Memory> AGE =
      Comparator.comparing((Memory it) -> it.token() != 0)
          .thenComparingLong(it -> it.promised().number())
          .thenComparingLong(Memory::copy);

  private final String node;
  private TermRecords stored = TermRecords.NONE;
  private TermRecords wanted = TermRecords.NONE;

  /** The IPs of the services without a primary, which move freely and so void any term. */
  private Set<ServiceIp> ordinary = Set.of();

  private Set<String> formerHosts = Set.of();
  private boolean durable = true;
  private long version;
  private long writingSinceNanos = Instants.NEVER;
  private long patienceNanos = PATIENCE_MIN_NANOS;

  StoredTerms(String node) {
    this.node = node;
  }

  void loaded(PrimaryReport.Loaded file) {
    stored = file.records();
    wanted = stored;
    formerHosts = stored.hosts();
    durable = file.durable();
  }

  /**
   * Returns, once, the hosts that the previous speaker has counted. Suppose that an edit takes the
   * running n2 out of n1's file, and n1 boots. n2 may have been promoted meanwhile, and n1 would be
   * its own majority.
   */
  Set<String> takeFormerHosts() {
    Set<String> hosts = formerHosts;
    formerHosts = Set.of();
    return hosts;
  }

  /**
   * Takes a plan. A file that another name has written is this host's own from before a renaming,
   * unless that name is still a peer: then this host is a clone of that one.
   */
  void plan(Set<String> hosts, Set<ServiceIp> withoutPrimary) {
    ordinary = withoutPrimary;
    String writer = wanted.node();
    if (!writer.isEmpty() && !writer.equals(node)) {
      Map<ServiceIp, Memory> memories = new HashMap<>(wanted.memories());
      memories.replaceAll(
          (_, it) -> hosts.contains(writer) ? it.ofAnotherHost() : it.renamed(writer, node));
      // Without a name it differs from the next content, which is therefore written.
      wanted = new TermRecords("", memories, wanted.services(), wanted.hosts());
      stored = wanted;
    }
  }

  /**
   * Returns the memory with which a service starts on this speaker.
   *
   * @param key the {@link PrimaryField#key} of its name, or 0 to go by the IPs alone
   */
  Memory initial(List<ServiceIp> ips, int key) {
    List<ServiceIp> all = new ArrayList<>(ips);
    wanted.services().entrySet().stream()
        .filter(it -> it.getValue() == key)
        .forEach(it -> all.add(it.getKey()));
    return newest(wanted, all);
  }

  private static Memory newest(TermRecords records, List<ServiceIp> ips) {
    return ips.stream()
        .map(records.memories()::get)
        .filter(Objects::nonNull)
        .max(AGE)
        .orElse(Memory.NONE);
  }

  /** Writes the memories of the replicas, and keeps those of the services that are gone. */
  void store(List<Replica> replicas, Set<String> hosts, long nowNanos, StepEffects out) {
    Map<ServiceIp, Memory> memories = new HashMap<>();
    Map<ServiceIp, Integer> services = new HashMap<>(wanted.services());
    Set<Integer> present = new HashSet<>();
    for (Replica replica : replicas) {
      Memory memory = replica.state().memory();
      for (ServiceIp ip : memory.equals(Memory.NONE) ? List.<ServiceIp>of() : replica.ips()) {
        memories.put(ip, memory);
        if (replica.service() != null) {
          services.compute(ip, (_, _) -> replica.isWhole() ? replica.key() : null);
          present.add(replica.key());
        }
      }
    }
    // A service that has new IPs has taken its memory along.
    wanted.memories().entrySet().stream()
        .filter(it -> !memories.containsKey(it.getKey()) && !ordinary.contains(it.getKey()))
        .filter(it -> !present.contains(services.get(it.getKey())))
        .sorted(Map.Entry.comparingByKey())
        .limit(RETIRED_MAX)
        .toList()
        .forEach(it -> memories.put(it.getKey(), it.getValue().withToken(0)));
    services.keySet().retainAll(memories.keySet());
    var next =
        memories.isEmpty() ? TermRecords.NONE : new TermRecords(node, memories, services, hosts);
    if (!next.equals(wanted)) {
      wanted = next;
      writingSinceNanos = Instants.earlier(writingSinceNanos, nowNanos);
      out.frame(new Effect.ServePrimaries(new PrimaryRequest.Store(++version, next)));
    }
  }

  boolean isDurable() {
    return durable;
  }

  /** A disk that is always slow would never finish a promotion, so the patience follows it. */
  void stored(long confirmed, long nowNanos) {
    if (confirmed == version && isWriting()) {
      long tookNanos = nowNanos - writingSinceNanos;
      patienceNanos = Math.clamp(3 * tookNanos, PATIENCE_MIN_NANOS, PATIENCE_MAX_NANOS);
      stored = wanted;
      writingSinceNanos = Instants.NEVER;
    }
  }

  boolean isWriting() {
    return writingSinceNanos != Instants.NEVER;
  }

  boolean isFailing(long nowNanos) {
    return isWriting() && nowNanos - writingSinceNanos >= patienceNanos;
  }

  Facts.Disk disk(List<ServiceIp> ips, long nowNanos) {
    return new Facts.Disk(newest(stored, ips), isWriting(), isFailing(nowNanos), durable);
  }
}
