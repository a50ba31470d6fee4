package dev.starling.speaker.apps.primary;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.absence.primary.protocol.Memory;
import dev.starling.core.absence.primary.protocol.Term;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The term file that a released speaker has left in its state folder. Both slots are in use. */
class StoredTermsTest {
  private static final String STORED = "/dev/starling/speaker/compat/files/27105c41/terms-shop";

  @Test
  void theTermFileOpensWithItsNewerSlot(@TempDir Path folder) throws IOException {
    try (InputStream in = getClass().getResourceAsStream(STORED)) {
      Files.copy(requireNonNull(in, STORED), folder.resolve("terms-shop"));
    }
    Path boot = Files.writeString(folder.resolve("boot"), "first\n");

    TermFile.Content content = TermFile.of(folder, "shop", boot).read();

    assertThat(content.peers()).containsExactly(ServiceIp.of("192.0.2.2"));
    Memory memory = requireNonNull(content.memories().get(ServiceIp.of("192.0.2.80")));
    assertThat(memory.promised()).isEqualTo(new Term(4, "n2"));
    assertThat(memory.served()).isEqualTo(new Term(3, "n1"));
    assertThat(memory.copy()).isEqualTo(2);
    assertThat(memory.sole()).isTrue();
    assertThat(memory.token()).isEqualTo(77);
  }
}
