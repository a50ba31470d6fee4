package dev.starling.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.ChaosCase;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The baseline applies short timers to its heartbeats, and the current build to probes of hosts.
 */
@Tag("upgrade")
@Tag("alone")
@Tag("long")
class ShortTimersUpgradeIT extends ChaosCase {
  private static final Plan PLAN = Plan.of(3);
  private static final String CARD = "interfaces: [" + Network.CARD + "]";

  @Override
  protected LabSetup setup() {
    return LabSetup.of(3, Needs.lab())
        .withObserver()
        .with(
            all ->
                all.withoutServices()
                    .withService("web", List.of(PLAN.ipv6()), CARD)
                    .withService("lock", List.of(PLAN.ipv4()), "policy: unique, " + CARD)
                    .with("restartGrace", "30s")
                    .with("detection", "{interval: 10ms, timeout: 40ms}"))
        .withLauncher(Build.baseline().launcher());
  }

  @Test
  void theIpsStayThroughAnUpgradeAndARollbackAndFailOverInBetween() {
    for (Build build : List.of(Build.current(), Build.baseline())) {
      replace(heir, build);
      cutTheOwnersPower();
      others(heir).forEach(node -> replace(node, build));
    }
  }

  /** The changelog's order. A lease of the current build would outlast the baseline's timeout. */
  @Test
  void aUniqueIpHasOneOwnerInAPartitionIfThatOwnerIsUpgradedLast() {
    for (String node : others(owner)) {
      replace(node, Build.current());
      partTheOwner();
    }
    others(owner).forEach(node -> replace(node, Build.baseline()));
  }

  /** The observer goes on hearing both sides. */
  private void partTheOwner() {
    Watch split = Watch.start(lab);
    lab.network()
        .rule(String.join("", others(owner).stream().map(it -> Network.part(owner, it)).toList()));
    Patience.pause(2_000);
    assertThat(split.questions())
        .filteredOn(it -> it.ip().equals(PLAN.ipv4()))
        .allMatch(it -> it.macs().size() <= 1)
        .anyMatch(it -> it.macs().contains(Plan.macOf(heir)));
    lab.network().heal();
    Steadiness.await(lab);
  }

  private void replace(String node, Build build) {
    Watch step = Watch.start(lab);
    speaker(node).end(Posix.SIGUSR1);
    speaker(node).awaitEnd(EXIT_LIMIT);
    speaker(node).startAgain(build.launcher());
    Steadiness.await(lab);
    step.oneOwner().onlyFrom(owner);
  }

  private void cutTheOwnersPower() {
    Watch cut = cutPower(owner);
    Steadiness.await(lab, Steadiness.Expected.of(others(owner)));
    cut.oneOwner().clientEndsAt(heir);
    lab.network().heal();
    startIfEnded(owner);
    Steadiness.await(lab);
  }
}
