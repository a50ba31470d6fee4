package dev.starling.kube.pipeline.balance;

import static dev.starling.kube.pipeline.Snapshots.annotated;
import static dev.starling.kube.pipeline.Snapshots.serving;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.kube.model.ServicePods;
import dev.starling.kube.model.ServiceTraffic;
import dev.starling.kube.model.ServiceTraffic.Port;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.pipeline.ClusterPlanner;
import dev.starling.kube.pipeline.NoRecords;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.plan.PlanTargets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class BalancedPlanTest {
  private static final String POOLS =
      """
      keyFile: key
      kubernetes:
        namespace: starling-system
        excludeInterfaces: ["^veth"]
        pools: [{name: edge, addresses: [192.0.2.128/25]}]
      """;

  private final List<Event.PlanChanged> changes = new ArrayList<>();
  private final ClusterPlanner planner =
      new ClusterPlanner(
          config(POOLS),
          new PlanTargets(_ -> {}, changes::add, () -> {}),
          _ -> {},
          new NoRecords(),
          Runnable::run,
          () -> 0);

  @Test
  void theDefaultBalancesALocalServiceAndEachCountOfPodsGivesAPlan() {
    planner.accept(localWithPods(2));
    planner.accept(localWithPods(3));
    assertThat(changes).singleElement().satisfies(it -> assertThat(it.connections()).isEmpty());

    planner.configure(config(POOLS + "  balance: true"));
    planner.accept(localWithPods(4));
    assertThat(changes.subList(1, changes.size()))
        .flatMap(it -> it.connections().values())
        .flatMap(it -> Objects.requireNonNull(Balance.of(it)).groups())
        .map(it -> it.weightOf("n1"))
        .containsExactly(3, 4);
  }

  @Test
  void aBadBalanceAnnotationIsReportedAndTheServiceKeepsItsIp() {
    planner.accept(annotated("starling.dev/balance", "maybe"));

    assertThat(changes.getLast().plan().services()).hasSize(1);
    assertThat(changes.getLast().connections()).isEmpty();
    assertThat(planner.unplanned()).singleElement().asString().contains("balance is ignored: ");
  }

  private static Snapshot localWithPods(int pods) {
    var http = new ServiceTraffic(List.of(new Port(false, 80)), false, null);
    return serving("Local", http, ServicePods.USUAL.withReady(false, Map.of("n1", pods)));
  }

  private static SpeakerSettings config(String yaml) {
    ConfigFile.Reading reading =
        ConfigFile.read(yaml.getBytes(UTF_8), new Surroundings("n1", "192.0.2.1", null));
    return Objects.requireNonNull(reading.config(), reading.faults().toString());
  }
}
