package dev.starling.speaker.apps.hooks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.absence.primary.edge.PrimaryReport.StandbyChangeEnded;
import dev.starling.core.absence.primary.edge.PrimaryRequest.StandbyChange;
import dev.starling.settings.Configs;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("timed")
class StandbyChangeRunnerTest {
  private final List<PrimaryReport> reports = new CopyOnWriteArrayList<>();
  private final StandbyChangeRunner runner = new StandbyChangeRunner("n1", reports::add);

  @AfterEach
  void stop() {
    runner.stop();
  }

  @Test
  void theCommandGetsTheReasonAndItsExitCodeIsTheResult() {
    configure("test $STARLING_REASON = standby-ready");

    runner.start(new StandbyChange(1, "db", /* ready= */ true));
    await().until(() -> reports.size() == 1);
    runner.start(new StandbyChange(2, "db", /* ready= */ false));
    await().until(() -> reports.size() == 2);

    assertThat(reports)
        .containsExactly(new StandbyChangeEnded(1, true), new StandbyChangeEnded(2, false));
  }

  @Test
  void aCancelledCommandEndsWithoutAReport() {
    configure("exec sleep 60");

    runner.start(new StandbyChange(1, "db", /* ready= */ true));
    runner.cancel(1);

    await().until(() -> !runner.status().getFirst().state().equals("running"));
    assertThat(reports).isEmpty();
  }

  @Test
  void aCommandThatAReloadHasRemovedCountsAsFailed() {
    runner.start(new StandbyChange(1, "db", /* ready= */ true));

    assertThat(reports).containsExactly(new StandbyChangeEnded(1, false));
  }

  private void configure(String script) {
    runner.configure(
        Configs.extended(
            """
            node: n1
            bind: 192.0.2.1
            oneNodeCluster: true
            keyFile: key
            services:
              - {name: db, ips: [192.0.2.80], onClaim: [up], onRelease: [down],
                 onStandbyChange: [sh, -c, '%s'], checks: [{tcp: 1, when: standby}]}
            """
                .formatted(script)));
  }
}
