package dev.starling.core.ownership.damping;

import dev.starling.core.ServicePlan;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.ownership.damping.DampingField.Count;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The damping fields of the other members, and when each arrived.
 *
 * <p>From them this node learns how many of its own failures the peers have counted, which it has
 * forgotten after a crash. They also let its status show the peers' failback delays. A field has
 * only the time that was left when it was written, so the end of a delay is computed from its
 * arrival.
 */
final class PeerFields {
  private final PeerField<DampingField> fields =
      new PeerField<>(FieldCodec.DAMPING, DampingField::parse, DampingField.NONE);
  private final Map<String, Long> arrivedNanos = new TreeMap<>();

  /** Reads the members' fields, and returns whether any has changed. */
  boolean update(MemberTable members, long nowNanos) {
    if (!fields.update(members)) {
      return false;
    }
    Set<String> peers = fields.byNode().keySet();
    arrivedNanos.keySet().retainAll(peers);
    peers.stream().filter(fields::isNew).forEach(peer -> arrivedNanos.put(peer, nowNanos));
    return true;
  }

  /** Returns what a peer has declared about itself. */
  Count countOf(String peer) {
    return fields.of(peer).own();
  }

  /** Returns what the peers report about the node with this hash. */
  List<Count> reportsAbout(long node) {
    return fields
        .all()
        .flatMap(each -> each.reports().stream())
        .filter(report -> report.node() == node)
        .map(DampingField.Report::count)
        .toList();
  }

  /** Returns the peers' delays, with the service names of this node's plan. */
  List<FailbackDelay> delays(Function<ServiceIp, @Nullable ServicePlan> services) {
    List<FailbackDelay> all = new ArrayList<>();
    arrivedNanos.forEach(
        (peer, atNanos) -> {
          for (DampingField.Delay delay : fields.of(peer).delays()) {
            ServiceIp ip = delay.ip();
            ServicePlan service = ip == null ? null : services.apply(ip);
            long end =
                delay.leftMillis() == DampingField.Delay.UNFIT
                    ? Instants.NEVER
                    : Instants.after(atNanos, delay.leftMillis());
            if (ip == null || service != null) {
              String name = service == null ? "" : service.name();
              all.add(new FailbackDelay(peer, name, delay.failures(), end));
            }
          }
        });
    return all;
  }
}
