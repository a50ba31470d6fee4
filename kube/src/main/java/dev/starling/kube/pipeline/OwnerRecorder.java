package dev.starling.kube.pipeline;

import dev.starling.core.Owners;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServiceWarning;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.plan.Planned;
import dev.starling.kube.write.OwnershipRecord;
import dev.starling.kube.write.rules.Conflict;
import dev.starling.kube.write.rules.Members;
import dev.starling.kube.write.rules.ServiceOwners;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Joins the last plan with the last election, and passes on who announces which Service, for the
 * status objects and Events. The two arrive separately, so it keeps each until they fit together.
 * For the planner's thread.
 */
final class OwnerRecorder {
  /**
   * What the records need of a plan.
   *
   * @param withoutLayer2 the Services that are announced only by BGP
   * @param ignored the faulty annotations, of which only the leader warns
   */
  record Basis(
      Snapshot snapshot,
      Planned planned,
      Set<ObjectName> withoutLayer2,
      Map<ObjectName, ServiceWarning> ignored) {}

  private final ClusterRecords records;
  private @Nullable Basis basis;
  private @Nullable Owners owners;
  private Map<String, String> warnings = Map.of();
  private @Nullable ServiceOwners recorded;

  OwnerRecorder(ClusterRecords records) {
    this.records = records;
  }

  void planned(Basis next) {
    basis = next;
    record();
  }

  void elected(Owners next) {
    owners = next;
    record();
  }

  /** Sets the Warnings that this speaker posts, by Service. */
  void warn(Map<String, String> texts) {
    warnings = texts;
    record();
  }

  /** Tells each Service that has {@code ip} that a stranger claims it. */
  void conflict(String ip, Conflict heard) {
    if (basis != null) {
      OwnershipRecord.having(basis.planned.verdicts(), ip)
          .forEach(name -> records.conflict(name, heard));
    }
  }

  private void record() {
    // Until the core has elected by the last plan, one of the two lacks Services of the other.
    if (owners == null || basis == null || !owners.wanted().equals(basis.planned.plan())) {
      return;
    }
    SortedMap<ObjectName, String> uids = new TreeMap<>();
    basis.snapshot.services().forEach((name, service) -> uids.put(name, service.uid()));
    uids.values().removeIf(String::isEmpty);
    SortedMap<ObjectName, String> onLayer2 = new TreeMap<>(uids);
    onLayer2.keySet().removeAll(basis.withoutLayer2);
    ServiceOwners plain = OwnershipRecord.of(basis.planned.verdicts(), onLayer2, owners, recorded);
    recorded = OwnershipRecord.warned(plain, uids, warnings);
    records.owners(new Members(owners.nodes(), owners.leader()), recorded);
    records.ignored(owners.leader() ? basis.ignored : Map.of());
  }
}
