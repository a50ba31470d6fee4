package dev.starling.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.chaos.ChaosCase;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.Probe;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A real speaker of an unsupported release joins two speakers of this build. */
@Tag("long")
@Tag("upgrade")
class TooOldMemberIT extends ChaosCase {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @Override
  protected LabSetup setup() {
    return LabSetup.of(3, Needs.lab()).withObserver();
  }

  @Test
  void theOthersStandAsideUntilItIsUpgraded() {
    Build tooOld = Build.tooOld();
    String old = others(owner, heir).getFirst();
    Watch watch = Watch.start(lab);

    replace(old, tooOld);
    for (String ip : lab.plan().serviceIps()) {
      await().atMost(LIMIT).during(Duration.ofSeconds(2)).until(() -> isServedBy(old, ip));
    }
    for (String node : others(old)) {
      assertThat(Ledger.page(lab, node, "/status"))
          .contains("member_too_old", "Upgrade the speaker on " + old);
      assertThat(Ledger.page(lab, node, "/api/cluster"))
          .contains("member_too_old")
          .doesNotContain("starling undrain");
    }
    watch.oneOwner().clientEndsAt(old);

    Watch upgrade = Watch.start(lab);
    replace(old, Build.baseline());
    Steadiness.await(lab);
    upgrade.briefOverlap().clientEndsAt(owner);
    assertThat(Ledger.page(lab, owner, "/status")).doesNotContain("member_too_old");
  }

  private void replace(String node, Build build) {
    speaker(node).end(Posix.SIGTERM);
    speaker(node).awaitEnd(EXIT_LIMIT);
    speaker(node).startAgain(build.launcher());
  }

  private boolean isServedBy(String node, String ip) {
    long since = System.nanoTime() - Duration.ofMillis(500).toNanos();
    return lab.prober().log(ip).since(since).stream()
        .flatMap(probe -> probe.answer().stream())
        .map(Probe.Answer::node)
        .reduce((_, later) -> later)
        .filter(node::equals)
        .isPresent();
  }
}
