package dev.starling.chaos.upgrade;

import dev.starling.chaos.ChaosCase;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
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
  @Override
  protected LabSetup setup() {
    return LabSetup.of(3, Needs.lab())
        .withObserver()
        .with(
            all ->
                all.with("restartGrace", "30s")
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
