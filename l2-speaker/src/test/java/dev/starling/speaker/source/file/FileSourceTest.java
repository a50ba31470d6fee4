package dev.starling.speaker.source.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.health.PrivateText;
import dev.starling.membership.KeyFile;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.Surroundings;
import dev.starling.speaker.source.file.FileSource.Outcome;
import dev.starling.status.node.FirstFault;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileSourceTest {
  private static final String GOOD =
      """
      node: n1
      bind: 192.0.2.1
      peers:
        - {name: n2, address: 192.0.2.2}
      keyFile: key
      services:
        - {name: web, ips: ["192.0.2.80"], interfaces: [eth0]}
      """;
  private static final String KEY = "TqC3l5wJ9sYvVd0mX2kHfQ8uGb7nZrPa-EoLtIy4_c6\n";
  private static final String NEW_KEY = "p4VxR8mWk2Qz6LdYt0HsJn5cBfGa9uEo-TiXvKy3_w7\n";

  @TempDir Path folder;
  private Path file;
  private Path key;
  private FileSource source;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  @BeforeEach
  void write() throws IOException {
    file = folder.resolve("starling.yaml");
    key = folder.resolve("key");
    write(file, GOOD);
    write(key, KEY);
    source = new FileSource(file, Surroundings.named("host"), () -> now);
  }

  @Test
  void theFirstLookAppliesAndTheNextOneHasNothingNew() {
    assertThat(source.poll(true))
        .isInstanceOfSatisfying(
            Outcome.Applied.class,
            applied -> {
              assertThat(applied.config().node()).isEqualTo("n1");
              assertThat(applied.keys()).hasSize(1);
            });
    assertThat(source.poll(false)).isInstanceOf(Outcome.Unchanged.class);
  }

  @Test
  @Tag("timed")
  void onlyTheSamePodStartsWithItsLastAcceptedSettings() throws IOException {
    startInPod("a");
    write(file, GOOD.replace("web", "shop"));
    pollAndStore();
    write(file, GOOD + "failback: 30\n");
    assertThat(source.poll(true)).isInstanceOf(Outcome.Refused.class);

    assertThat(startInPod("b")).isInstanceOf(Outcome.Refused.class);
    for (int boot = 0; boot < 2; boot++) {
      assertThat(startInPod("a")).asString().contains("Applied", "shop");
      assertThat(source.pathsAtRest()).isEmpty();
      assertThat(source.poll(false))
          .asString()
          .contains("Refused", "starling.yaml:8:11")
          .doesNotContain("failback");
    }
    write(file, GOOD);
    assertThat(pollAndStore()).asString().contains("Applied", "web");
  }

  @ParameterizedTest
  @ValueSource(strings = {"witnes: [192.0.2.1]", "keyFile: typo", "]["})
  @Tag("timed")
  void aHostStartsWithItsLastAcceptedSettingsAndReportsTheFault(String fault) throws IOException {
    startOnHost();
    write(file, GOOD.replaceFirst("keyFile: .*\n", fault.startsWith("key") ? "" : "$0") + fault);

    for (int boot = 0; boot < 2; boot++) {
      assertThat(startOnHost()).asString().contains("Applied", "web");
      assertThat(source.poll(false)).isInstanceOf(Outcome.Refused.class);
    }
    write(file, GOOD.replace("web", "shop"));
    assertThat(pollAndStore()).asString().contains("Applied", "shop");
  }

  @Test
  @Tag("timed")
  void anEditThatLeavesAFurtherServiceWithoutAddressesIsRefusedAlsoAfterARestart()
      throws IOException {
    String old = GOOD + "  - {name: old, ips: [192.0.2.81]}\n";
    write(file, old);
    assertThat(startOnHost()).isInstanceOf(Outcome.Applied.class);

    write(file, old + "  - {name: new, ips: [192.0.2.82]}\n");

    assertThat(source.poll(true)).asString().contains("Refused", "at most 1000", "service new");
    assertThat(startOnHost()).asString().contains("Applied").doesNotContain("192.0.2.82");
    assertThat(source.poll(false)).isInstanceOf(Outcome.Refused.class);
    write(file, old.replace("web", "shop"));
    assertThat(pollAndStore()).asString().contains("Applied", "shop");
  }

  @Test
  @Tag("timed")
  void settingsApplyWhileTheirBackupFailsWhichIsRepeated() throws IOException {
    Path state = Files.createFile(folder.resolve("state"));
    SettingsBackup backup = SettingsBackup.ofHost(state, file);
    source.backUpTo(backup);

    assertThat(source.poll(true)).isInstanceOf(Outcome.Applied.class);
    assertThat(backup.writer().awaitStored(Duration.ofMinutes(1))).contains("is not a folder");
    Files.delete(state);
    await().until(backup.writer()::isStored);
    assertThat(backup.read()).isPresent();
  }

  @Test
  @Tag("timed")
  void aPodRepeatsAFailedBackupToo() throws IOException {
    SettingsBackup backup = SettingsBackup.ofPod(folder, "a");
    // No file can replace a folder that has content.
    Path obstacle = Files.createDirectories(backup.path().resolve("obstacle"));
    source.backUpTo(backup);

    assertThat(source.poll(true)).isInstanceOf(Outcome.Applied.class);
    assertThat(backup.writer().awaitStored(Duration.ofMinutes(1))).startsWith("cannot update");
    Files.delete(obstacle);
    Files.delete(backup.path());
    await().until(() -> backup.read().isPresent());
  }

  @Test
  @Tag("timed")
  void theBackupIsPrivateAndNamesNoProgramOnceOthersCanChangeIt() throws IOException {
    write(file, GOOD.replace("[eth0]", "[eth0], checks: {exec: ['true']}"));
    startOnHost();
    Path backup = SettingsBackup.ofHost(folder, file).path();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(backup)))
        .isEqualTo("rw-------");

    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
    assertThat(startOnHost()).isInstanceOf(Outcome.Applied.class);
    Files.setPosixFilePermissions(backup, PosixFilePermissions.fromString("rw-rw-rw-"));
    assertThat(startOnHost()).asString().contains("Refused", file.toString());
  }

  @Test
  @Tag("timed")
  void aHostWithoutItsFileOrWithACutBackupDoesNotStart() throws IOException {
    startOnHost();
    Files.delete(file);
    assertThat(startOnHost()).asString().contains("Refused", "no such file");

    write(file, GOOD + "port: 0\n");
    Files.writeString(SettingsBackup.ofHost(folder, file).path(), GOOD);
    assertThat(startOnHost()).isInstanceOf(Outcome.Refused.class);
  }

  private Outcome startOnHost() {
    source = new FileSource(file, Surroundings.named("host"), () -> now);
    source.backUpTo(SettingsBackup.ofHost(folder, file));
    // Only the first service has room for its addresses.
    source.limitBy(
        it ->
            it.services().stream().skip(1).map(ServiceSettings::name).collect(Collectors.toSet()));
    return pollAndStore();
  }

  private Outcome startInPod(String uid) {
    source = new FileSource(file, Surroundings.named("host"), () -> now);
    source.backUpTo(SettingsBackup.ofPod(folder, uid));
    return pollAndStore();
  }

  private Outcome pollAndStore() {
    Outcome outcome = source.poll(true);
    assertThat(source.backupWriter().orElseThrow().awaitStored(Duration.ofMinutes(1))).isEmpty();
    return outcome;
  }

  @Test
  void eachReloadChoosesTheDefaultAddressAgain() throws IOException {
    write(file, GOOD);
    assertThat(source.poll(true)).isInstanceOf(Outcome.Applied.class);

    source.completeBy(
        it -> it.withServices(List.of(it.services().getFirst().withAddress(AddressMode.OWNER))));
    assertThat(source.poll(true)).isInstanceOf(Outcome.Applied.class);
    assertThat(source.inForce().services().getFirst().address()).isEqualTo(AddressMode.OWNER);
    assertThat(source.poll(true)).isInstanceOf(Outcome.Unchanged.class);
  }

  @Test
  void aProgramIsRefusedUntilTheModeOfTheFileIsMended() throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
    assertThat(source.poll(true)).isInstanceOf(Outcome.Applied.class);

    Files.writeString(file, GOOD.replace("[eth0]", "[eth0], checks: {exec: ['true']}"));
    assertThat(source.poll(true)).asString().contains("Refused", "checks[0].exec", "chmod");
    assertThat(source.poll(false)).isInstanceOf(Outcome.Unchanged.class);

    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(source.poll(false)).isInstanceOf(Outcome.Applied.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aKeyFileFromWindowsHasTheSameKeys(String encoding) throws IOException {
    String windows = "\ufeff" + (NEW_KEY + KEY).replace("\n", "\r\n");
    Files.writeString(key, windows, Charset.forName(encoding));
    assertThat(source.poll(true))
        .isInstanceOfSatisfying(
            Outcome.Applied.class,
            applied -> assertThat(applied.keys()).isEqualTo(KeyFile.parse(NEW_KEY + KEY).keys()));
  }

  @Test
  void aStartReportsAMissingKeyFileWithTheFaultsOfTheSettings() throws IOException {
    write(file, GOOD + "port: 0\n");
    Files.delete(key);
    assertThat(source.poll(true))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> {
              assertThat(refused.faults())
                  .map(PrivateText::reveal)
                  .hasSize(2)
                  .last()
                  .asString()
                  .contains("no such file");
              assertThat(refused.unreadable()).isFalse();
            });
  }

  @Test
  void aFileThatIsReplacedIsAppliedAtOnce() throws IOException {
    source.poll(true);
    replace(file, GOOD.replace("192.0.2.80", "192.0.2.81"));

    assertThat(source.poll(false))
        .isInstanceOfSatisfying(
            Outcome.Applied.class,
            applied ->
                assertThat(applied.config().services().getFirst().ips().toString())
                    .contains("192.0.2.81"));
  }

  @Test
  void aSymbolicLinkThatIsSwappedIsAppliedAtOnce() throws IOException {
    Path first = Files.createDirectory(folder.resolve("..v1"));
    Path second = Files.createDirectory(folder.resolve("..v2"));
    write(first.resolve("starling.yaml"), GOOD);
    write(second.resolve("starling.yaml"), GOOD + "drain: true\n");
    Path data = folder.resolve("..data");
    Files.createSymbolicLink(data, first);
    Path linked = folder.resolve("linked.yaml");
    Files.createSymbolicLink(linked, data.resolve("starling.yaml"));
    FileSource followed = new FileSource(linked, Surroundings.named("host"), () -> now);
    followed.poll(true);

    Path next = folder.resolve("..next");
    Files.createSymbolicLink(next, second);
    Files.move(next, data, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);

    assertThat(followed.poll(false))
        .isInstanceOfSatisfying(
            Outcome.Applied.class, applied -> assertThat(applied.config().drain()).isTrue());
  }

  @Test
  void aFileThatIsWrittenInPlaceIsAppliedWhenItHasStoodStillForALook() throws IOException {
    source.poll(true);
    write(file, GOOD.substring(0, GOOD.indexOf("services:")));
    assertThat(source.poll(false)).isInstanceOf(Outcome.Unchanged.class);
    write(file, GOOD + "drain: true\n");
    assertThat(source.poll(false)).isInstanceOf(Outcome.Unchanged.class);

    assertThat(source.poll(false)).isInstanceOf(Outcome.Applied.class);
  }

  @Test
  void aChangeWithinTheResolutionOfTheFilesTimeIsNoticed() throws IOException {
    source.poll(true);
    FileTime time = Files.getLastModifiedTime(file);
    Files.writeString(file, GOOD.replace("192.0.2.80", "192.0.2.81"));
    Files.setLastModifiedTime(file, time);

    source.poll(false);
    assertThat(source.poll(false)).isInstanceOf(Outcome.Applied.class);
  }

  @Test
  void aBadChangeIsRefusedAsAWholeWithEveryFaultAndToldOnce() throws IOException {
    source.poll(true);
    replace(file, GOOD.replace("bind:", "bnd:").replace("192.0.2.80", "192.0.2.800"));

    assertThat(source.poll(false))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> {
              assertThat(refused.faults()).map(PrivateText::reveal).hasSizeGreaterThan(1);
              assertThat(refused.faults())
                  .map(PrivateText::reveal)
                  .allSatisfy(f -> assertThat(f).startsWith(file + ":"));
              assertThat(refused.unreadable()).isFalse();
              assertThat(refused.first().needsRestart()).isFalse();
              assertThat(refused.faults().getFirst().reveal())
                  .startsWith(file + ":" + refused.first().line() + ":" + refused.first().column());
            });
    assertThat(source.poll(false)).isInstanceOf(Outcome.Unchanged.class);
    assertThat(source.poll(true)).as("asked").isInstanceOf(Outcome.Refused.class);

    replace(file, GOOD);
    assertThat(source.poll(false)).isInstanceOf(Outcome.Restored.class);
  }

  @Test
  void whatOnlyARestartAppliesIsRefusedByName() throws IOException {
    source.poll(true);
    replace(file, GOOD.replace("node: n1", "node: n9") + "port: 7947\n");

    assertThat(source.poll(false))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused ->
                assertThat(refused.faults())
                    .map(PrivateText::reveal)
                    .singleElement()
                    .asString()
                    .contains("node, port"))
        .extracting(outcome -> ((Outcome.Refused) outcome).first())
        .isEqualTo(FirstFault.NEEDS_RESTART);
  }

  @Test
  void aFileThatIsGoneIsAFaultUntilItIsBack() throws IOException {
    source.poll(true);
    Files.delete(file);
    source.poll(false);

    assertThat(source.poll(false))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> {
              assertThat(refused.unreadable()).isTrue();
              assertThat(refused.faults())
                  .map(PrivateText::reveal)
                  .singleElement()
                  .asString()
                  .contains("no such file");
            });
    write(file, GOOD);
    source.poll(false);
    assertThat(source.poll(false)).isInstanceOf(Outcome.Restored.class);
  }

  @Test
  void aNewKeyIsAppliedAndAWeakOneIsRefused() throws IOException {
    source.poll(true);
    replace(key, NEW_KEY + KEY);
    assertThat(source.poll(false))
        .isInstanceOfSatisfying(
            Outcome.Applied.class, applied -> assertThat(applied.keys()).hasSize(2));

    replace(key, "changeme-changeme\n");
    assertThat(source.poll(false))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused ->
                assertThat(refused.faults())
                    .map(PrivateText::reveal)
                    .singleElement()
                    .asString()
                    .startsWith(key + ":1: ")
                    .contains("starling keygen"));
  }

  @Test
  void aGoodFileWithABadKeyIsRefusedAsAWhole() throws IOException {
    source.poll(true);
    replace(file, GOOD.replace("keyFile: key", "keyFile: other") + "drain: true\n");
    assertThat(source.poll(false)).isInstanceOf(Outcome.Refused.class);

    write(folder.resolve("other"), NEW_KEY);
    source.poll(false);
    assertThat(source.poll(false))
        .isInstanceOfSatisfying(
            Outcome.Applied.class, applied -> assertThat(applied.config().drain()).isTrue());
  }

  @Test
  void aFileThatCannotBeReadAtFirstIsSaidToBeUnreadable() throws IOException {
    Files.delete(key);
    assertThat(source.poll(true))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> {
              assertThat(refused.unreadable()).isTrue();
              assertThat(refused.faults())
                  .map(PrivateText::reveal)
                  .isEqualTo(
                      List.of(
                          key
                              + ": cannot be read: no such file; copy a peer's key there, or make the first with 'starling keygen'"));
            });
  }

  @ParameterizedTest
  @ValueSource(strings = {"port: 7947", "prot: 7947"})
  void aNewKeyDoesNotWaitForSettingsThatAreRefused(String line) throws IOException {
    source.poll(true);
    replace(file, GOOD + line);
    replace(key, NEW_KEY);

    assertThat(source.poll(false)).isInstanceOf(Outcome.Refused.class);
    assertThat(source.poll(false)).isEqualTo(new Outcome.Rekeyed(KeyFile.parse(NEW_KEY).keys()));
    replace(key, "weak");
    assertThat(source.poll(false)).isInstanceOf(Outcome.Refused.class);
    assertThat(source.poll(false)).isInstanceOf(Outcome.Unchanged.class);
  }

  private void replace(Path path, String text) throws IOException {
    Path next = folder.resolve("next");
    write(next, text);
    Files.move(next, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  private void write(Path path, String text) throws IOException {
    Files.writeString(path, text);
    now = now.plusMillis(500);
    Files.setLastModifiedTime(path, FileTime.from(now));
  }
}
