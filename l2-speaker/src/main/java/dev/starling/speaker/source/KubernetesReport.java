package dev.starling.speaker.source;

import dev.starling.core.pipeline.explain.MappedList;
import dev.starling.kube.plan.Unplanned;
import dev.starling.kube.watch.KindStatus;
import dev.starling.kube.watch.KubeStatus;
import dev.starling.kube.write.rules.WriterStatus;
import dev.starling.status.node.KubernetesStatus;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts the state of the Kubernetes connection for the status. */
public final class KubernetesReport {

  private KubernetesReport() {}

  /**
   * Returns the status.
   *
   * @param status null before there is a way to the API server
   * @param writes null where nothing is written
   * @param absence why this speaker takes no part, by what is known of the cluster; may be empty
   */
  public static KubernetesStatus of(
      @Nullable KubeStatus status,
      @Nullable WriterStatus writes,
      List<Unplanned> unplanned,
      String absence) {
    return new KubernetesStatus(
        status != null && status.connected(),
        status == null ? List.of() : status.kinds().stream().map(KubernetesReport::kind).toList(),
        new MappedList<>(
            unplanned,
            it -> new KubernetesStatus.NotAnnounced(it.what(), it.reason(), it.detail())),
        unplanned.size(),
        absence,
        status == null ? Map.of() : status.requests(),
        status == null ? 0 : status.snapshots(),
        status != null && status.synced(),
        writes == null ? null : writes(writes));
  }

  private static KubernetesStatus.Kind kind(KindStatus kind) {
    return new KubernetesStatus.Kind(
        kind.name(),
        kind.state().name().toLowerCase(Locale.ROOT),
        Instant.ofEpochMilli(kind.sinceMillis()).toString(),
        kind.objects(),
        kind.dropped(),
        kind.leftOut(),
        kind.lists(),
        kind.watches(),
        Objects.requireNonNullElse(kind.lastError(), ""),
        kind.answered());
  }

  private static KubernetesStatus.Writes writes(WriterStatus writes) {
    return new KubernetesStatus.Writes(
        writes.attempts(),
        writes.dropped(),
        writes.waiting(),
        writes.failing(),
        Objects.requireNonNullElse(writes.lastError(), ""),
        writes.rotation() == null ? "off" : writes.rotation().text());
  }
}
