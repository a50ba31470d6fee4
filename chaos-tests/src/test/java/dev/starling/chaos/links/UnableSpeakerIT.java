package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Clients;
import dev.starling.chaos.Steadiness;
import dev.starling.chaos.nodes.LogEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One speaker cannot keep connections. The others keep theirs, and failover works with all. */
@Tag("long")
@Tag("connections")
class UnableSpeakerIT extends ConnectionsCase {

  @Test
  void aSpeakerWithoutNetAdmin() throws IOException {
    Path launcher =
        lab.files()
            .write(
                last(),
                "without-net-admin",
                "#!/bin/sh\nexec setpriv --bounding-set -net_admin '%s' \"$@\"\n"
                    .formatted(setup().launcher()));
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    stop(last());
    speaker(last()).startAgain(launcher);
    Steadiness.await(lab);
    assertThat(awaitProblem(last(), "connections_no_net_admin")).contains("NET_ADMIN");
    assertThat(awaitProblem(owner, "connections_peer_unable")).contains(last(), "not forward");
    onlyMovesToTheLastNodeBreakConnections();
  }

  private void onlyMovesToTheLastNodeBreakConnections() {
    long since = speaker(last()).startedNanos();
    try (Clients clients = clientsOf(owner)) {
      drain(owner, true);
      awaitMoveTo(heir);
      assertThat(clients.broken()).containsOnly(0);
      drain(heir, true);
      awaitMoveTo(last());
      assertThat(clients.broken()).containsOnly(Clients.EACH);
    }
    try (Clients clients = clientsOf(last())) {
      drain(owner, false);
      awaitMoveTo(owner);
      assertThat(clients.broken()).containsOnly(Clients.EACH);
      clients.awaitWoken(LIMIT);
    }
    for (String node : nodes) {
      assertThat(speaker(node).log().strangeLines()).as("errors of %s", node).isEmpty();
      assertThat(speaker(node).log().eventsSince(since))
          .extracting(LogEvent::name)
          .doesNotContain("bad-message");
    }
  }

  private String last() {
    return others(owner, heir).getFirst();
  }
}
