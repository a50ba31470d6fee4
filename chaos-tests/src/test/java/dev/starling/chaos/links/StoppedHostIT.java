package dev.starling.chaos.links;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.Needs;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.observe.TcpServer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host's application ends after its speaker, as when Docker stops. */
@Tag("hosts")
@Tag("long")
class StoppedHostIT extends ServedCase {
  private static final int PORT = 8_081;

  @Override
  protected LabSetup setup() {
    String service = "checks: [{tcp: " + PORT + "}]";
    return LabSetup.of(2, Needs.lab())
        .withObserver()
        .with(
            all ->
                all.withoutServices()
                    .withService("web", Plan.of(2).serviceIps(), service)
                    .with("restartGrace", "60s"));
  }

  @Test
  void theGraceLastsOnlyWhileTheApplicationListens() {
    try (var _ = listen(heir)) {
      try (var _ = listen(owner)) {
        // The peer probes a speaker that starts, and so learns that the port is open.
        speaker(owner).end(Posix.SIGTERM);
        speaker(owner).awaitEnd(Duration.ofSeconds(20));
        startIfEnded(owner);
        Steadiness.await(lab);
        speaker(owner).end(Posix.SIGUSR1);
        Patience.pause(5_000);
        awaitServedBy(owner);
      }
      awaitServedBy(heir);
    }
    try (var _ = listen(owner)) {
      startIfEnded(owner);
      Steadiness.await(lab);
    }
  }

  private TcpServer listen(String node) {
    return TcpServer.echoing(lab.network().node(node), node, PORT);
  }
}
