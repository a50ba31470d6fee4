package dev.starling.speaker.report.overview;

import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.core.step.time.Durations;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.announce.bgp.observe.Recipients;
import dev.starling.status.StatusFeatures;
import dev.starling.status.cluster.NodeReport;
import dev.starling.status.cluster.NodeReporter;
import dev.starling.status.cluster.RoutedIps;
import dev.starling.status.node.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Gathers what this node's report has beyond its status: some settings, and its routes. */
public final class OwnReport {

  private final Instant started;
  private final Supplier<SpeakerSettings> settings;
  private final Supplier<BgpReport> bgp;
  private RoutedIps routes = new RoutedIps(List.of());
  private BgpReport encodedFrom = BgpReport.NONE;
  private NodeReport.Routes encoded = routes.encode(_ -> false);

  public OwnReport(Instant started, Supplier<SpeakerSettings> settings, Supplier<BgpReport> bgp) {
    this.started = started;
    this.settings = settings;
    this.bgp = bgp;
  }

  NodeReport of(NodeStatus status, ElectionSnapshot election) {
    SpeakerSettings config = settings.get();
    return NodeReporter.report(
        status,
        election,
        started,
        values(config),
        failbacks(config),
        delivered(bgp.get()),
        StatusFeatures.ALL);
  }

  RoutedIps routes() {
    return routes(bgp.get());
  }

  /** Returns the routed IPs of a plan; the same object while the routes are the same. */
  private synchronized RoutedIps routes(BgpReport bgp) {
    if (!routes.isOf(bgp.status().routes())) {
      routes = new RoutedIps(bgp.status().routes());
    }
    return routes;
  }

  @SuppressWarnings("ReferenceEquality") // Testing 20,000 routes four times a second is costly.
  private synchronized NodeReport.Routes delivered(BgpReport bgp) {
    if (bgp != encodedFrom) {
      encoded = routes(bgp).encode(new Recipients(bgp)::attractsTraffic);
      encodedFrom = bgp;
    }
    return encoded;
  }

  /** {@code starling move} warns of these, also on a voter, whose file has no services. */
  private static Map<String, String> failbacks(SpeakerSettings config) {
    Map<String, String> failbacks = new LinkedHashMap<>();
    for (ServiceSettings service : config.services()) {
      // Only the service's own setting returns a primary; see ServiceRule.inEffect.
      Duration failback =
          Objects.requireNonNullElse(service.preference().failback(), Preference.NEVER);
      if (service.promotes() && !failback.equals(Preference.NEVER)) {
        failbacks.put(service.name(), Durations.text(failback.toMillis()));
      }
    }
    return failbacks;
  }

  private static Map<String, String> values(SpeakerSettings config) {
    Map<String, String> values = new LinkedHashMap<>();
    values.put("detection.interval", config.detection().interval().toMillis() + "ms");
    values.put("detection.timeout", config.detection().timeout().toMillis() + "ms");
    values.put("detection.observers", String.valueOf(config.detection().observers()));
    KubernetesSection kubernetes = config.kubernetes();
    if (kubernetes != null) {
      values.put(
          "kubernetes.loadBalancerClass", String.join(",", kubernetes.loadBalancerClasses()));
      values.put(
          NodeReport.Settings.DRAIN_ANNOTATION,
          Objects.requireNonNullElse(kubernetes.drainAnnotation(), ""));
    }
    return values;
  }
}
