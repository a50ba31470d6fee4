package dev.starling.chaos.links;

import dev.starling.chaos.LabSetup;
import dev.starling.chaos.netns.Posix;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stalls among three speakers. */
@Tag("hosts")
@Tag("long")
class StallIT extends StallCase {
  @Override
  protected LabSetup setup() {
    return speakers(3);
  }

  @Test
  void aStallRightAfterTheStartChangesNothing() throws IOException {
    nodes.forEach(node -> speaker(node).end(Posix.SIGTERM));
    for (String node : nodes) {
      speaker(node).awaitEnd(EXIT_LIMIT);
      Files.deleteIfExists(commandFile(node).toPath());
    }
    nodes.forEach(this::startIfEnded);
    lab.awaitJoined();
    awaitServedBy(owner);

    assertHarmless(List.of(owner), 2_000);
  }
}
