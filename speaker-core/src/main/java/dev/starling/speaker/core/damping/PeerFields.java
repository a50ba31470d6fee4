package dev.starling.speaker.core.damping;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.ServicePlan;
import dev.starling.speaker.core.damping.DampingField.Count;
import dev.starling.speaker.core.time.Instants;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The damping fields of the other members, and when each arrived. */
final class PeerFields {
  private record Received(List<Byte> bytes, DampingField field, long atNanos) {}

  private final SortedMap<String, Received> byNode = new TreeMap<>();

  /** Takes the present fields, and returns whether any has changed. */
  boolean update(SortedMap<String, List<Byte>> fields, long nowNanos) {
    boolean changed = byNode.keySet().retainAll(fields.keySet());
    for (var each : fields.entrySet()) {
      Received last = byNode.get(each.getKey());
      List<Byte> bytes = each.getValue();
      if (last == null || !last.bytes.equals(bytes)) {
        byNode.put(each.getKey(), new Received(bytes, DampingField.parse(bytes), nowNanos));
        changed = true;
      }
    }
    return changed;
  }

  /** Returns what a peer has declared about itself. */
  Count countOf(String peer) {
    Received last = byNode.get(peer);
    return last == null ? Count.NONE : last.field.own();
  }

  /** Returns what the peers report about the node with this hash. */
  List<Count> reportsAbout(long node) {
    return byNode.values().stream()
        .flatMap(each -> each.field.reports().stream())
        .filter(report -> report.node() == node)
        .map(DampingField.Report::count)
        .toList();
  }

  /** Returns the peers' delays, with the service names of this node's plan. */
  List<FailbackDelay> delays(Function<ServiceIp, @Nullable ServicePlan> services) {
    List<FailbackDelay> all = new ArrayList<>();
    byNode.forEach(
        (peer, last) -> {
          for (DampingField.Delay delay : last.field.delays()) {
            ServiceIp ip = delay.ip();
            ServicePlan service = ip == null ? null : services.apply(ip);
            long end =
                delay.leftMillis() == DampingField.Delay.UNFIT
                    ? Instants.NEVER
                    : Instants.after(last.atNanos, delay.leftMillis());
            if (ip == null || service != null) {
              String name = service == null ? "" : service.name();
              all.add(new FailbackDelay(peer, name, delay.failures(), end));
            }
          }
        });
    return all;
  }
}
