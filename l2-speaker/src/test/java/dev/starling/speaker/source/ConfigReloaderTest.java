package dev.starling.speaker.source;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.KeyFile;
import dev.starling.membership.KeyStretching;
import dev.starling.membership.MemberId;
import dev.starling.settings.Configs;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;
import dev.starling.speaker.loop.EventQueue;
import dev.starling.speaker.loop.MembershipEvents;
import dev.starling.speaker.loop.ScriptedMembership;
import dev.starling.speaker.source.file.FileSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigReloaderTest {
  private static final String KEY = "TqC3l5wJ9sYvVd0mX2kHfQ8uGb7nZrPa-EoLtIy4_c6\n";
  private static final String NEXT_KEY = "nWq0yqk9Xf7m2cVv5tRb8zLs3hPd6gJe1aUo4iYxQwE";
  private static final String NEW_KEY = "p4VxR8mWk2Qz6LdYt0HsJn5cBfGa9uEo-TiXvKy3_w7\n";

  @TempDir Path folder;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private final InstantSource clock = () -> now;
  private final List<Throwable> broken = new ArrayList<>();
  private final List<SpeakerSettings> configured = new ArrayList<>();
  private final EventQueue queue = new EventQueue(() -> 0, broken::add);
  private final ScriptedMembership membership =
      new ScriptedMembership(MemberId.of("n1", 1), new MembershipEvents(queue));
  private int refused;
  private ConfigReloader reloader;

  @BeforeEach
  void start() throws IOException {
    Files.writeString(folder.resolve("starling.yaml"), Configs.THREE);
    Files.writeString(folder.resolve("key"), KEY);
    FileSource source =
        new FileSource(folder.resolve("starling.yaml"), Surroundings.named("host"), clock);
    var first = (FileSource.Outcome.Applied) source.poll(true);
    var targets =
        new ConfigReloader.Targets(
            membership, all -> configured.add(all), () -> refused++, () -> {}, broken::add);
    reloader = new ConfigReloader(source, first.keys(), new KeyStretching("c"), targets, clock);
  }

  @AfterEach
  void end() {
    reloader.close();
    assertThat(broken).isEmpty();
  }

  @Test
  void aGoodChangeReachesTheMembershipAndTheLinks() throws IOException {
    Files.writeString(
        folder.resolve("starling.yaml"),
        Configs.THREE.replace("  - {name: n3, address: 192.0.2.3}\n", ""));
    reloader.poll(true);

    assertThat(configured).hasSize(1);
    assertThat(configured.getFirst().peers()).extracting(peer -> peer.name()).containsExactly("n2");
    assertThat(membership.installed()).isEmpty();
    assertThat(reloader.status().faults()).isEmpty();
  }

  @Test
  void aBadChangeReachesNobodyButTheStatusAndTheCount() throws IOException {
    Files.writeString(folder.resolve("starling.yaml"), "nonsense: 1\n");
    reloader.poll(true);

    assertThat(configured).isEmpty();
    assertThat(refused).isEqualTo(1);
    assertThat(reloader.status().faults()).isNotEmpty();
    assertThat(reloader.status().loadedAt()).isEqualTo(clock.instant().toString());
  }

  @Test
  void aBadChangeIsInTheStatusUntilTheFileIsMended() throws IOException {
    Path file = folder.resolve("starling.yaml");
    Files.writeString(file, "nonsense: 1\n");
    reloader.poll(true);
    reloader.poll(false);
    assertThat(reloader.status().faults()).isNotEmpty();
    Files.writeString(file, Configs.THREE);
    reloader.poll(true);
    assertThat(reloader.status().faults()).isEmpty();
  }

  @Test
  void pollsMayBeSkippedOnlyWhileNoChangeIsPendingOrRefused() throws IOException {
    Path file = folder.resolve("starling.yaml");
    assertThat(reloader.poll(false)).containsExactlyInAnyOrder(file, folder.resolve("key"));

    Files.writeString(file, "nonsense: 1\n");
    assertThat(reloader.poll(false)).as("awaits its second look").isEmpty();
    assertThat(refused).isZero();
    reloader.poll(false);
    assertThat(reloader.poll(false)).as("refused").isEmpty();

    Files.writeString(file, Configs.THREE);
    reloader.poll(true);
    assertThat(reloader.poll(false)).hasSize(2);
  }

  @Test
  void changedKeysAreInstalledNewestFirst() throws IOException {
    Files.writeString(folder.resolve("key"), NEW_KEY + KEY);
    reloader.poll(true);

    assertThat(membership.installed())
        .singleElement()
        .satisfies(ring -> assertThat(ring.keys()).hasSize(2));
    assertThat(configured).isEmpty();
  }

  @Test
  void theLogNamesTheKeyThatAllMoveTo() throws IOException {
    try (LogLines lines = new LogLines(ConfigReloader.class)) {
      reloader.applySecret(KeyFile.single(NEXT_KEY));
      Files.writeString(folder.resolve("key"), NEXT_KEY + "\n" + KEY);
      reloader.poll(true);
      String id = membership.installed().getFirst().newest().name();
      assertThat(lines.all())
          .containsExactly(
              "INFO the Secret has changed: every speaker moves to key " + id + " by itself",
              "INFO the key file has changed: key " + id + " stays the newest");
    }
  }

  @Test
  void askingWithoutAChangeChangesNothing() {
    reloader.poll(true);

    assertThat(configured).isEmpty();
    assertThat(refused).isZero();
  }

  @Test
  void theSecretIsAheadOfTheFileAndAChangeOfAnotherSettingDoesNotGoBack() throws IOException {
    reloader.applySecret(KeyFile.single(NEXT_KEY));
    assertThat(membership.installed()).hasSize(1);

    Files.writeString(folder.resolve("starling.yaml"), Configs.THREE + "drain: true\n");
    reloader.poll(true);
    assertThat(configured).hasSize(1);
    assertThat(membership.installed()).as("the file still has the old key").hasSize(1);

    Files.writeString(folder.resolve("key"), NEXT_KEY);
    reloader.poll(true);
    assertThat(membership.installed()).as("the file has caught up").hasSize(1);
  }

  @Test
  void aFileThatLagsTwoRotationsBehindTheSecretLeadsNowhereBack() throws IOException {
    reloader.applySecret(KeyFile.single(NEXT_KEY));
    reloader.applySecret(KeyFile.single(NEW_KEY));
    for (String late : List.of(NEXT_KEY, NEW_KEY)) {
      showInFile(late);
      assertThat(membership.installed()).hasSize(2);
      assertThat(reloader.followsSecret()).isTrue();
    }
  }

  @Test
  void aFileThatGoesBackIsFollowedWhileTheSecretIsNotHeard() throws IOException {
    reloader.applySecret(KeyFile.single(KEY));
    reloader.applySecret(KeyFile.single(NEXT_KEY));
    showInFile(NEXT_KEY);
    showInFile(KEY);
    assertThat(membership.installed()).hasSize(2);
    assertThat(reloader.followsSecret()).isFalse();

    showInFile(NEXT_KEY);
    assertThat(membership.installed()).hasSize(3);
    assertThat(reloader.followsSecret()).isTrue();
  }

  @Test
  void aKeyThatTheSecretHadLongAgoIsTakenFromTheFile() throws IOException {
    reloader.applySecret(KeyFile.single(NEXT_KEY));
    reloader.applySecret(KeyFile.single(KEY));
    now = now.plusSeconds(3_600);
    showInFile(NEXT_KEY);
    assertThat(membership.installed()).hasSize(3);
  }

  private void showInFile(String key) throws IOException {
    Files.writeString(folder.resolve("key"), key);
    reloader.poll(true);
  }

  @Test
  void aBadSecretIsCountedAndChangesNothing() {
    reloader.applySecret(KeyFile.single("password"));
    assertThat(refused).isEqualTo(1);
    assertThat(membership.installed()).isEmpty();
  }

  @Test
  void aKeyIsInstalledAndTheSettingsStayRefused() throws IOException {
    Files.writeString(folder.resolve("starling.yaml"), "nonsense: 1\n");
    Files.writeString(folder.resolve("key"), NEW_KEY);
    reloader.poll(true);
    reloader.poll(false);
    assertThat(membership.installed()).hasSize(1);
    assertThat(reloader.status().faults()).isNotEmpty();
  }
}
