package dev.starling.settings.plan.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.connections.balance.FinalDrains;
import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.connections.requests.HolderReport;
import dev.starling.core.connections.requests.HolderReport.Flag;
import dev.starling.core.connections.requests.RingMemory;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.plan.FilePlan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FinalDrainsTest {
  private static final ServiceIp IP = ServiceIp.of("10.0.0.80");
  private final FinalDrains drains = new FinalDrains();

  private @Nullable ConnectionRule ruleAt(int minute, String service) {
    String file =
        "{node: n1, bind: 10.0.0.1, keyFile: key, oneNodeCluster: true,"
            + " services: [{name: web, address: owner, "
            + service
            + "}]}";
    var plan =
        FilePlan.of(
            Objects.requireNonNull(ConfigFile.read(file, Surroundings.named("n1")).config()),
            Peering.NONE);
    return drains.apply(plan, Duration.ofMinutes(minute).toNanos()).connections().get(IP);
  }

  @Test
  void theImpliedDrainOutlastsBalanceByItsOwnTime() {
    assertThat(ruleAt(0, "ips: [10.0.0.80], balance: true"))
        .extracting(ConnectionRule::activeActive)
        .isNotNull();
    var drain = ConnectionRule.of("web", Duration.ofMinutes(5));
    assertThat(ruleAt(10, "ips: [10.0.0.80]")).isEqualTo(drain);
    assertThat(ruleAt(14, "ips: [10.0.0.80]")).isEqualTo(drain);
    assertThat(drains.deadlineNanos()).isEqualTo(Duration.ofMinutes(15).toNanos());
    assertThat(ruleAt(15, "ips: [10.0.0.80]")).isNull();
    assertThat(drains.deadlineNanos()).isEqualTo(Instants.NEVER);
  }

  @Test
  void aServiceThatBecomesUniqueHasNoDrain() {
    assertThat(ruleAt(0, "ips: [10.0.0.80], balance: true")).isNotNull();
    assertThat(ruleAt(1, "ips: [10.0.0.80], policy: unique")).isNull();
  }

  @Test
  void aRestartWithoutTheSettingDrainsAnIpThatSeveralNodesHeld() {
    List<Byte> report =
        new HolderReport(
                Set.of(Flag.FORWARDS, Flag.RESETS, Flag.READY),
                List.of(),
                Set.of(),
                Set.of(HolderReport.key(IP)),
                List.of(),
                Map.of())
            .encodeAlone();
    var first = new RingMemory.Holder("n1", report, null);
    drains.recall(new RingMemory(List.of(first), Map.of()));
    assertThat(ruleAt(0, "ips: [10.0.0.80]")).isNull();
    drains.recall(
        new RingMemory(List.of(first, new RingMemory.Holder("n2", report, null)), Map.of()));
    assertThat(ruleAt(0, "ips: [10.0.0.80]")).isNotNull();
    assertThat(ruleAt(5, "ips: [10.0.0.80]")).isNull();
  }

  @Test
  void aRemovedIpHasNoDrain() {
    assertThat(ruleAt(0, "ips: [10.0.0.80], balance: true")).isNotNull();
    assertThat(ruleAt(1, "ips: [10.0.0.81]")).isNull();
  }
}
