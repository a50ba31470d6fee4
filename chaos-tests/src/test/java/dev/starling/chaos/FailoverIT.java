package dev.starling.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.EchoServer;
import dev.starling.chaos.observe.Probe;
import dev.starling.chaos.observe.RequestClient;
import dev.starling.chaos.observe.TcpServer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The real failover of {@code bin/test}. It asserts no time, so it passes on a busy machine. */
class FailoverIT {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final RequestClient.Style PATIENT =
      new RequestClient.Style(200, 10_000, 10_000, 0);

  @Test
  void theOtherHostOfAPairServesAfterAPowerCut() {
    LabSetup setup =
        LabSetup.of(2, Needs.lab())
            .with(
                all ->
                    all.withoutServices()
                        .withService("web", Plan.of(2).serviceIps(), "prefer: [n1, n2]"));
    try (Lab lab = new Lab(setup);
        var _ = serve(lab, "n1");
        var _ = serve(lab, "n2")) {
      lab.startSpeakers();
      await("one view of both speakers")
          .atMost(LIMIT)
          .failFast(lab::checkAlive)
          .until(
              () ->
                  lab.status("n2")
                      .filter(it -> it.isServing() && it.members().size() == 2)
                      .isPresent());
      awaitServedBy(lab, "n1");

      lab.network().onSwitch(Network.cut("n1"));
      lab.speaker("n1").end(Posix.SIGKILL);

      awaitServedBy(lab, "n2");
    }
  }

  private static TcpServer serve(Lab lab, String node) {
    lab.network().node(node).ip("address flush dev lo scope global\n");
    return TcpServer.naming(lab.network().node(node), node);
  }

  private static void awaitServedBy(Lab lab, String node) {
    for (String ip : lab.plan().serviceIps()) {
      long since = System.nanoTime();
      try (var client =
          new RequestClient(lab.network().client(), List.of(ip), EchoServer.PORT, PATIENT)) {
        await()
            .atMost(LIMIT)
            .failFast(lab::checkAlive)
            .untilAsserted(
                () ->
                    assertThat(
                            client.since(since).stream()
                                .flatMap(it -> it.answer().stream())
                                .map(Probe.Answer::node)
                                .distinct())
                        .as("the hosts that serve %s", ip)
                        .contains(node));
      }
    }
  }
}
