package dev.starling.speaker.serve.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.starling.core.connections.requests.RingMemory;
import dev.starling.core.connections.requests.RingMemory.Holder;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RingFileTest {
  private static final List<Byte> REPORT = List.of((byte) 5, (byte) 0, (byte) -1);
  private static final RingMemory MEMORY =
      new RingMemory(
          List.of(new Holder("n1", REPORT, null), new Holder("n2", REPORT, 7L)),
          Map.of(ServiceIp.of("192.0.2.100"), 5L));
  private static final String FORMAT_1 =
      """
      {"version": 1, "boot": "first", "drainsSinceNanos": {"192.0.2.100": 5}, "holders": [
        {"node": "n1", "report": "BQD/"}, {"node": "n2", "report": "BQD/", "leftNanos": 7}]}
      """;

  @TempDir Path folder;

  @Test
  void everyLaterSpeakerOfTheSameBootReadsTheMemory() throws IOException {
    inBoot("first").save(MEMORY);
    assertThat(inBoot("first").load()).isEqualTo(MEMORY);
    assertThat(inBoot("first").load()).isEqualTo(MEMORY);
  }

  @Test
  void format1OpensAndAnotherIsIgnored() throws IOException {
    RingFile file = inBoot("first");
    Files.writeString(file.path(), FORMAT_1);
    assertThat(file.load()).isEqualTo(MEMORY);
    Files.writeString(file.path(), FORMAT_1.replace("\"version\": 1", "\"version\": 2"));
    assertThat(file.load()).isEqualTo(RingMemory.NONE);
  }

  @Test
  void aRebootLeavesOnlyThePeers() throws IOException {
    inBoot("first").save(MEMORY);
    assertThat(inBoot("second").load())
        .isEqualTo(new RingMemory(List.of(new Holder("n2", REPORT, null)), Map.of()));
  }

  @Test
  void turningTheFeatureOffDeletesTheFile() throws IOException {
    RingFile file = inBoot("first");
    file.save(MEMORY);
    file.save(RingMemory.NONE);
    assertThat(folder.toFile().list()).containsExactly("boot");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{\"version\": 1, \"boot\": \"first\", \"holders\": [{\"node\": \"n2\", \"report\": \"!\"}]}",
        "{\"version\": 1, \"boot\": \"first\", \"drainsSinceNanos\": {\"web\": 5}}"
      })
  void aDamagedFileIsRefused(String text) throws IOException {
    RingFile file = inBoot("first");
    Files.writeString(file.path(), text);
    assertThatIOException().isThrownBy(file::load);
  }

  private RingFile inBoot(String id) throws IOException {
    return new RingFile(folder, "shop", "n1", Files.writeString(folder.resolve("boot"), id + "\n"));
  }
}
