package dev.starling.chaos.page;

import dev.starling.chaos.Lab;
import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Processes;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the status page and the manual's site in Chromium. The assertions are in {@code
 * l2-speaker/status-page/test}.
 */
@Tag("status")
@Tag("long")
class StatusPageChaosIT {
  private static final String RUN = Needs.home().resolve("l2-speaker/status-page/run").toString();
  private static final String MARKUP = "'<img src=x onerror=alert(1)>'";
  private static final String MARKUP_IP = Plan.ipv4Of(100);

  @BeforeEach
  void installTools() {
    Needs.install("bin/setup", "--browser");
    run(List.of(RUN, "install"));
  }

  @Test
  void thePageShowsALargeCluster() {
    run(List.of(RUN, "test"));
  }

  @Test
  void theManualsSiteFitsAPhoneAndItsSearchFindsALogLine() {
    run(List.of(RUN, "manual"));
  }

  @Test
  void thePageFollowsAFailover() {
    LabSetup setup =
        LabSetup.of(3, Needs.lab())
            .with(
                settings ->
                    settings
                        .withService(MARKUP, List.of(MARKUP_IP), "interfaces: [eth0]")
                        .with("http", "{hosts: [listed.example]}"));
    try (Lab lab = new Lab(setup)) {
      for (String node : lab.plan().nodes()) {
        lab.network().node(node).ip("address add " + MARKUP_IP + "/32 dev lo\n");
      }
      lab.startSpeakers();
      lab.awaitJoined();
      String owner = lab.plan().firstOwner();
      String heir = lab.plan().nextOwner();
      String viewer =
          lab.plan().nodes().stream()
              .filter(node -> !node.equals(owner) && !node.equals(heir))
              .findFirst()
              .orElseThrow();
      // At low priority, so that the browser's start does not starve the speakers.
      List<String> browser =
          List.of(
              "nice",
              "-n",
              "10",
              RUN,
              "lab",
              lab.plan().serviceIps().getFirst(),
              owner,
              heir,
              Long.toString(lab.speaker(owner).processId()),
              Long.toString(lab.speaker(viewer).processId()));
      try {
        run(lab.network().node(viewer).command(browser));
      } finally {
        lab.plan().nodes().forEach(node -> lab.speaker(node).signal(Posix.SIGCONT));
      }
    }
  }

  private static void run(List<String> command) {
    Processes.check(new ProcessBuilder(command), Duration.ofMinutes(5));
  }
}
