package dev.starling.core.cluster.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.cluster.nodes.KernelProbes.Witnesses;
import dev.starling.core.step.OwnLinks;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.hosts.HostEvidence;
import dev.starling.core.step.hosts.ProbeTally;
import dev.starling.core.step.hosts.ProbeTarget;
import dev.starling.core.step.hosts.WatchedHost;
import dev.starling.core.step.time.Delays;
import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DeadHostCheckTest {
  private static final int MISSES = 4;
  private static final ServiceIp HOST = ServiceIp.of("192.0.2.11");
  private static final ServiceIp GATEWAY = ServiceIp.of("192.0.2.1");
  private static final MacAddress MAC = new MacAddress(0x020000000001L);
  private static final List<ServiceIp> WITNESSED = List.of(GATEWAY);

  @Test
  void aSilentHostIsDeadIfTheWitnessAnswers() {
    assertThat(probesUntilDead(WITNESSED, true, 0)).isEqualTo(MISSES);
  }

  @Test
  void silenceOfBothIsAnOutageOfThisNode() {
    assertThat(probesUntilDead(WITNESSED, false, 0)).isNull();
  }

  @Test
  void aReplyThatArrivedBeforeTheProbeProvesNoDeath() {
    assertThat(probesUntilDead(WITNESSED, true, 1)).isNull();
  }

  @Test
  void withoutAWitnessTheMissedProbesDecide() {
    assertThat(probesUntilDead(List.of(), false, 0)).isEqualTo(MISSES);
  }

  private static @Nullable Integer probesUntilDead(
      List<ServiceIp> witnesses, boolean witnessAnswers, long ageNanos) {
    var links = new OwnLinks();
    links.addressed(new Event.LinkAddressed("eth0", List.of(), witnesses));
    var evidence = new Witnesses(links, _ -> !witnesses.isEmpty());
    var check = new DeadHostCheck();
    var host =
        new WatchedHost(
            new ProbeTarget.OnLink("eth0", HOST, Set.of(MAC), ProbeTarget.Proof.SAME_CARD),
            WatchedHost.IN_GRACE);
    var hosts = new HostEvidence();
    hosts.newReader().follow(List.of(host), _ -> {});
    for (int probes = 0; probes < 200; probes++) {
      long now = probes * Delays.PROBE_GAP_NANOS;
      var out = new StepEffects();
      check.review("eth0", host, evidence, /* cutOff= */ false, MISSES, now, out);
      if (check.isHostDead()) {
        return probes;
      }
      if (witnessAnswers && out.all().contains(new Effect.ProbeLink("eth0", GATEWAY, null))) {
        var when = new OwnLinks.Reply(now - ageNanos, now - ageNanos);
        links.answered(new Event.ProbeAnswered("eth0", GATEWAY, MAC), when);
      }
      hosts.observed(new Event.HostsProbed(Map.of(1L, new ProbeTally(null, 0, probes + 1))));
    }
    return null;
  }
}
