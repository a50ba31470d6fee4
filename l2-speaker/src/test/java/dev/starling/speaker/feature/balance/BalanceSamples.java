package dev.starling.speaker.feature.balance;

import dev.starling.core.absence.stall.StallStatus;
import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.connections.balance.buckets.BalanceStatus;
import dev.starling.core.connections.balance.buckets.BalanceStatus.Alone;
import dev.starling.core.connections.balance.buckets.BalanceStatus.LeftOut;
import dev.starling.core.connections.balance.buckets.BalancedIps;
import dev.starling.core.connections.pathtest.PathStatus;
import dev.starling.core.connections.ring.ConnectionStatus;
import dev.starling.core.health.serviceprobe.ServiceProbeStatus;
import dev.starling.core.pipeline.explain.Diagnosis;
import dev.starling.core.step.FeatureValues;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.Samples;
import dev.starling.speaker.app.SpeakerFeatures;
import dev.starling.speaker.report.node.NodeSamples;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.speaker.serve.metrics.SpeakerMetrics;
import dev.starling.status.node.NodeStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A speaker n1 with balanced IPs. */
public final class BalanceSamples {
  private BalanceSamples() {}

  /** Two services share the IP that n1 owns. The second IP is only routed. */
  public static NodeStatus node() {
    var dns =
        new Balance.Group(
            "dns",
            List.of(new Balance.Port(true, 53), new Balance.Port(false, 53)),
            true,
            1,
            Map.of());
    var web = new Balance.Group("web", List.of(new Balance.Port(false, 443)), false, 1, Map.of());
    var shared =
        new BalanceStatus(
            List.of(shares(web, Map.of("n1", 1, "n2", 3)), shares(dns, Map.of("n2", 1))),
            new TreeMap<>(Map.of("n3", LeftOut.DRAINING, "n4", LeftOut.PATH_FAILED)),
            null);
    return status(
        Map.of(
            ServiceIp.of("10.0.0.80"),
            shared,
            ServiceIp.of("10.0.9.1"),
            of("far", Map.of(), Map.of(), Alone.OWNER_UNABLE)));
  }

  public static String metrics(NodeStatus status) {
    return new SpeakerMetrics(
            () -> status, () -> NodeSamples.counters(null), SpeakerFeatures.metrics())
        .scrape();
  }

  /** Returns the status of an IP with one service on all ports. */
  public static BalanceStatus of(
      String service,
      Map<String, Integer> weights,
      Map<String, LeftOut> leftOut,
      @Nullable Alone alone) {
    Balance.Group group = Balance.even(service).groups().getFirst();
    return new BalanceStatus(List.of(shares(group, weights)), new TreeMap<>(leftOut), alone);
  }

  private static BalanceStatus.Shares shares(Balance.Group group, Map<String, Integer> weights) {
    return new BalanceStatus.Shares(group, new TreeMap<>(weights));
  }

  /** Returns the status of n1, which owns 10.0.0.80. */
  public static NodeStatus status(Map<ServiceIp, BalanceStatus> balance) {
    return new StatusAssembler(Samples.status())
        .process("0.1.0", 2_100, Instant.EPOCH, "normal")
        .diagnosis(diagnosis(balance))
        .build();
  }

  public static Diagnosis diagnosis(Map<ServiceIp, BalanceStatus> balance) {
    return new Diagnosis(
        new TreeMap<>(),
        List.of(),
        List.of(),
        List.of(),
        StallStatus.NONE,
        ConnectionStatus.NONE,
        List.of(),
        List.of(),
        PathStatus.NONE,
        ServiceProbeStatus.NONE,
        List.of(),
        FeatureValues.NONE.with(new BalancedIps(balance)));
  }
}
