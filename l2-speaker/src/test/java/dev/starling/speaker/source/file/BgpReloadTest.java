package dev.starling.speaker.source.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.frr.model.Password;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.plan.FilePlan;
import dev.starling.speaker.source.file.FileSource.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BgpReloadTest {
  private static final String PLAIN =
      """
      keyFile: key
      peers: [{name: n1, address: 192.0.2.11}, {name: n2, address: 192.0.2.12}]
      """;
  private static final String BGP =
      PLAIN
          + """
          bgp:
            localAs: 65001
            guardTimeout: 1s
            peers:
              - {address: 192.0.2.1, as: 65000, nodes: [n1], passwordFile: first}
              - {address: 192.0.2.2, as: 65000, nodes: [n2], passwordFile: second}
          """;

  @TempDir Path folder;
  private FileSource source;

  @BeforeEach
  void writeTheFilesOfTheFirstNode() throws IOException {
    replace("starling.yaml", BGP);
    replace("key", "TqC3l5wJ9sYvVd0mX2kHfQ8uGb7nZrPa-EoLtIy4_c6\n");
    replace("first", "old\n");
    source =
        new FileSource(
            folder.resolve("starling.yaml"), Surroundings.named("n1"), InstantSource.system());
  }

  @ParameterizedTest
  @ValueSource(strings = {"#n:w", "#n:w\n", "#n:w\r\n\r\n", "\ufeff#n:w\r\n"})
  void aChangedPasswordIsApplied(String content) throws IOException {
    assertThat(source.poll(true)).isInstanceOf(Outcome.Applied.class);
    assertThat(password()).isEqualTo(new Password("old"));
    assertThat(source.poll(false)).isInstanceOf(Outcome.Unchanged.class);

    replace("first", content);

    assertThat(source.poll(false)).isInstanceOf(Outcome.Applied.class);
    assertThat(password()).isEqualTo(new Password("#n:w"));
    assertThat(source.inForce().toString()).doesNotContain("#n:w");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", "hunter2 \n", "hunter2\nhunter2\n", "hunter2ü"})
  void aBrokenPasswordKeepsTheRunningSettings(String content) throws IOException {
    source.poll(true);

    replace("first", content);

    assertThat(source.poll(false))
        .extracting(BgpReloadTest::fault)
        .asString()
        .contains("bgp.peers[0].passwordFile: \"first\"")
        .doesNotContain("hunter2");
    assertThat(password()).isEqualTo(new Password("old"));
    replace("first", "old");
    assertThat(source.poll(false)).isInstanceOf(Outcome.Restored.class);
  }

  @Test
  void settingsWaitForTheirPasswordFile() throws IOException {
    source.poll(true);

    replace("starling.yaml", BGP.replace("first", "hunter2"));
    assertThat(source.poll(false))
        .extracting(BgpReloadTest::fault)
        .asString()
        .contains("passwordFile: cannot be read: no such file")
        .doesNotContain("hunter2");
    assertThat(source.poll(false)).isInstanceOf(Outcome.Unchanged.class);

    replace("hunter2", "new");
    assertThat(source.poll(false))
        .as("a new file may be half written")
        .isInstanceOf(Outcome.Unchanged.class);
    assertThat(source.poll(false)).isInstanceOf(Outcome.Applied.class);
    assertThat(password()).isEqualTo(new Password("new"));
  }

  @Test
  void bgpComesAndGoesButFrrStaysAsItFirstRan() throws IOException {
    assertThat(reload(PLAIN)).isInstanceOf(Outcome.Applied.class);
    assertThat(reload(BGP)).isInstanceOf(Outcome.Applied.class);
    assertThat(reload(BGP.replace("nodes: [n2], passwordFile: second", "bfd: true")))
        .isInstanceOf(Outcome.Applied.class);
    assertThat(source.inForce().bgp().peers()).hasSize(2);
    assertThat(reload(PLAIN)).isInstanceOf(Outcome.Applied.class);
    assertThat(FilePlan.of(source.inForce(), Peering.NONE).bgp()).isEqualTo(BgpPlan.NONE);

    assertThat(reload(BGP.replace("1s", "2s")))
        .asString()
        .contains("bgp.guardTimeout: this change needs a restart");
    assertThat(reload(BGP)).isInstanceOf(Outcome.Applied.class);
  }

  private Outcome reload(String settings) throws IOException {
    replace("starling.yaml", settings);
    return source.poll(false);
  }

  private @Nullable Password password() {
    return source.inForce().bgp().peers().getFirst().neighbor().password();
  }

  private void replace(String name, String text) throws IOException {
    Path next = Files.writeString(folder.resolve("next"), text);
    Files.move(next, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
  }

  private static String fault(Outcome refused) {
    return ((Outcome.Refused) refused).faults().getFirst().reveal();
  }
}
