package dev.starling.speaker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.settings.Configs;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.apps.health.HealthMonitor;
import dev.starling.speaker.apps.hooks.ReportedStates;
import dev.starling.speaker.loop.EventQueue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("timed")
class ApplicationsTest {
  @Test
  void onlyASpeakerThatHasJoinedRunsCommands(@TempDir Path folder) throws InterruptedException {
    Applications waiting = start(folder, "waiting");
    Applications joined = start(folder, "joined");
    joined.begin();
    await().atMost(Duration.ofSeconds(20)).until(() -> Files.exists(folder.resolve("joined")));
    waiting.beginStop();
    waiting.begin();
    waiting.finishStop();
    joined.beginStop();
    joined.finishStop();
    assertThat(folder.resolve("waiting")).doesNotExist();
    assertThat(waiting.stopLimit()).isZero();
  }

  private static Applications start(Path folder, String mark) {
    SpeakerSettings config =
        Configs.extended(
            """
            node: n1
            keyFile: key
            peers: [{name: n1, address: 192.0.2.1}, {name: n2, address: 192.0.2.2}]
            services: [{name: web, ips: [192.0.2.100], onRelease: [/bin/touch, '%s']}]
            """
                .formatted(folder.resolve(mark)));
    HealthMonitor health = HealthMonitor.start(config, folder);
    var queue = new EventQueue(System::nanoTime, _ -> {});
    var applications =
        new Applications(
            config, health, ReportedStates.NONE, System::nanoTime, () -> 0, queue, List.of());
    applications.reconfigure(config);
    return applications;
  }
}
