package dev.starling.speaker.apps.primary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.core.absence.primary.edge.PrimaryReport;
import dev.starling.core.absence.primary.edge.PrimaryRequest;
import dev.starling.core.absence.primary.edge.TermRecords;
import dev.starling.core.absence.primary.protocol.Memory;
import dev.starling.core.absence.primary.protocol.Term;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("timed")
class TermStoreTest {
  private static final ServiceIp IP = ServiceIp.of("192.0.2.100");
  private static final ServiceIp PEER = ServiceIp.of("192.0.2.2");
  private static final Memory MEMORY =
      new Memory(new Term(7, "n2"), new Term(6, "n1"), 5, true, -9_007_199_254_740_993L, true);
  private static final TermRecords RECORDS =
      new TermRecords("n1", Map.of(IP, MEMORY), Map.of(IP, -17), Set.of("n2", "n3"));
  private static final PrimaryRequest.Store STORE = new PrimaryRequest.Store(3, RECORDS);

  private final List<PrimaryReport> reports = new CopyOnWriteArrayList<>();

  @TempDir Path folder;

  @BeforeEach
  void boot() throws IOException {
    Files.writeString(folder.resolve("boot"), "first\n");
  }

  @Test
  void aFileOfVersion1StillOpens() throws IOException {
    Files.createDirectory(folder.resolve("state"));
    try (InputStream stored = TermStoreTest.class.getResourceAsStream("terms-v1")) {
      Files.copy(Objects.requireNonNull(stored), folder.resolve("state/terms-a%2Fb"));
    }

    assertThat(file().read())
        .isEqualTo(
            new TermFile.Content(
                new TermRecords("", Map.of(IP, MEMORY), Map.of(), Set.of()), List.of(PEER)));
  }

  @Test
  void theNextSpeakerLoadsWhatWasStoredAndABootEndsOnlyTheToken() throws IOException {
    TermStore store = begun();
    store.store(STORE);
    store.close();
    assertThat(reports).containsExactly(new PrimaryReport.Stored(3));
    assertThat(load().records()).isEqualTo(RECORDS);

    Files.writeString(folder.resolve("boot"), "second\n");

    assertThat(load().records().memories()).isEqualTo(Map.of(IP, MEMORY.withToken(0)));
  }

  @Test
  void onlyARequestCreatesTheFile() {
    TermStore store = begun();
    store.setPeers(List.of(PEER));
    store.close();

    assertThat(load().records()).isEqualTo(TermRecords.NONE);
    assertThat(folder.resolve("state")).doesNotExist();
  }

  @Test
  void aFileThatCannotBeReadGivesNoRecord() throws IOException {
    Files.createDirectory(folder.resolve("state"));
    Files.writeString(file().path(), "");

    assertThat(load().records()).isEqualTo(TermRecords.NONE);
  }

  @Test
  void theNextSpeakerKnowsThatOnClaimHadNotSucceeded() {
    var promoting = new Memory(MEMORY.promised(), MEMORY.served(), 5, true, 42, false);
    var records = new TermRecords("n1", Map.of(IP, promoting), Map.of(), Set.of());
    TermStore store = begun();
    store.store(new PrimaryRequest.Store(1, records));
    store.close();

    assertThat(load().records()).isEqualTo(records);
  }

  @Test
  void aSpeakerThatHasNotJoinedWritesNothing() {
    var store = new TermStore(file(), reports::add);
    store.store(STORE);
    await().during(Duration.ofMillis(200)).until(() -> Files.notExists(file().path()));

    store.begin();

    await().untilAsserted(() -> assertThat(reports).containsExactly(new PrimaryReport.Stored(3)));
  }

  @Test
  void aFailedWriteIsRepeatedAndConfirmedOnlyThen() throws IOException {
    Files.writeString(folder.resolve("state"), "in the way of the folder");
    begun().store(STORE);
    await().during(Duration.ofMillis(300)).until(reports::isEmpty);

    Files.delete(folder.resolve("state"));

    await().untilAsserted(() -> assertThat(reports).containsExactly(new PrimaryReport.Stored(3)));
  }

  @Test
  void changedPeersReachTheFileWithoutARequest() throws IOException {
    TermStore store = begun();
    store.store(STORE);
    await().until(() -> !reports.isEmpty());

    store.setPeers(List.of(PEER));
    store.close();

    assertThat(file().read().peers()).containsExactly(PEER);
    assertThat(reports).hasSize(1);
  }

  @Test
  void withoutAFolderARequestIsConfirmedAtOnce() {
    new TermStore(null, reports::add).store(STORE);

    assertThat(reports).containsExactly(new PrimaryReport.Stored(3));
  }

  private TermFile file() {
    return TermFile.of(folder.resolve("state"), "a/b", folder.resolve("boot"));
  }

  private TermStore begun() {
    var store = new TermStore(file(), reports::add);
    store.begin();
    return store;
  }

  private PrimaryReport.Loaded load() {
    new TermStore(file(), reports::add).load(/* durable= */ true);
    return (PrimaryReport.Loaded) reports.getLast();
  }
}
