package dev.starling.speaker.serve.metrics;

import dev.starling.status.node.KubernetesStatus;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a speaker knows of its Kubernetes cluster.
 *
 * @param connected whether each kind of object is watched, by kind
 * @param objects how many are known, by kind
 * @param leftOut how many of them are not, for want of room, by kind
 * @param requests made to the API server, by verb
 * @param snapshots taken of the cluster
 * @param writes to the API server, by kind and result as {@code status/written}
 * @param notAnnounced what is not announced as the cluster asks, by reason
 */
record KubernetesNumbers(
    SortedMap<String, Boolean> connected,
    SortedMap<String, Long> objects,
    SortedMap<String, Long> leftOut,
    SortedMap<String, Long> requests,
    long snapshots,
    SortedMap<String, Long> writes,
    SortedMap<String, Long> notAnnounced) {

  static KubernetesNumbers of(KubernetesStatus status) {
    SortedMap<String, Boolean> connected = new TreeMap<>();
    SortedMap<String, Long> objects = new TreeMap<>();
    SortedMap<String, Long> leftOut = new TreeMap<>();
    for (KubernetesStatus.Kind kind : status.kinds()) {
      connected.put(kind.name(), kind.isWatched());
      objects.put(kind.name(), kind.objects());
      leftOut.put(kind.name(), kind.leftOutNow());
    }
    SortedMap<String, Long> reasons = new TreeMap<>();
    status.notAnnounced().forEach(each -> reasons.merge(each.reason(), 1L, Long::sum));
    SortedMap<String, Long> requests = new TreeMap<>(status.requests());
    SortedMap<String, Long> writes =
        new TreeMap<>(status.writes() == null ? Map.of() : status.writes().attempts());
    return new KubernetesNumbers(
        connected, objects, leftOut, requests, status.snapshots(), writes, reasons);
  }
}
