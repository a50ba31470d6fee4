package dev.starling.speaker.apps.primary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.absence.primary.edge.DemotionNotice;
import dev.starling.core.absence.primary.edge.PrimaryRequest.Echo;
import dev.starling.core.absence.primary.edge.TermRecords;
import dev.starling.core.absence.primary.protocol.Memory;
import dev.starling.core.absence.primary.protocol.Term;
import dev.starling.election.ServiceIp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AbdicationTest {
  private static final ServiceIp IP = ServiceIp.of("192.0.2.100");
  private static final ServiceIp OTHER = ServiceIp.of("192.0.2.101");
  private static final ServiceIp PEER = ServiceIp.of("192.0.2.2");
  private static final Term TERM = new Term(7, "n1");
  private static final Memory PRIMARY = new Memory(TERM, TERM, 7, /* sole= */ false, 42, true);

  private final Set<ServiceIp> removed = new HashSet<>();
  private final List<Echo> told = new ArrayList<>();
  private Map<ServiceIp, Memory> storedWhenTold = Map.of();
  private boolean removable = true;

  @TempDir Path folder;

  @BeforeEach
  void serveAndRestart() throws IOException {
    Files.writeString(folder.resolve("boot"), "first");
    Files.writeString(folder.resolve("restart-a%2Fb"), "{}");
    store(PRIMARY);
  }

  @Test
  void thePeersHearOfADemotionOnceNoSpeakerCanResume() {
    abdication().abdicate(Set.of(IP), Set.of(IP));

    assertThat(removed).containsExactly(IP);
    assertThat(told).containsExactly(new Echo(PEER, null, DemotionNotice.of(42, IP), 0));
    assertThat(storedWhenTold).isEqualTo(Map.of(IP, PRIMARY.withToken(0), OTHER, PRIMARY));
    assertThat(folder.resolve("restart-a%2Fb")).doesNotExist();
    assertThat(abdication().among(Set.of(IP, OTHER))).containsExactly(OTHER);
  }

  @Test
  void aFailedCommandRemovesTheIpAndConfirmsNothing() {
    abdication().abdicate(Set.of(IP), Set.of());

    assertThat(removed).containsExactly(IP);
    assertUnconfirmed();
  }

  @Test
  void anIpThatStaysConfirmsNothing() {
    removable = false;

    abdication().abdicate(Set.of(IP), Set.of(IP));

    assertUnconfirmed();
  }

  @Test
  void aRestartFileThatStaysConfirmsNothing() throws IOException {
    Files.delete(folder.resolve("restart-a%2Fb"));
    Files.createDirectories(folder.resolve("restart-a%2Fb/obstacle"));

    abdication().abdicate(Set.of(IP), Set.of(IP));

    assertUnconfirmed();
  }

  @Test
  void aSolePrimaryIsDemotedWithoutANotice() throws IOException {
    var sole = new Memory(TERM, TERM, 7, /* sole= */ true, 42, true);
    store(sole);

    abdication().abdicate(Set.of(IP), Set.of(IP));

    assertThat(told).isEmpty();
    assertThat(stored()).containsEntry(IP, sole.withToken(0));
  }

  @Test
  void aHostThatIsNoPrimaryChangesNothing() throws IOException {
    store(PRIMARY.withToken(0));

    abdication().abdicate(Set.of(IP), Set.of(IP));

    assertThat(told).isEmpty();
    assertThat(removed).isEmpty();
    assertThat(folder.resolve("restart-a%2Fb")).exists();
  }

  @Test
  void theDamagedFileOfAnotherClusterIsSkipped() throws IOException {
    Files.writeString(folder.resolve("terms-other"), "damaged");

    abdication().abdicate(Set.of(IP), Set.of(IP));

    assertThat(told).hasSize(1);
  }

  private void assertUnconfirmed() {
    assertThat(told).isEmpty();
    assertThat(stored()).containsEntry(IP, PRIMARY);
  }

  private void store(Memory memory) throws IOException {
    file()
        .write(
            new TermFile.Content(
                new TermRecords("n1", Map.of(IP, memory, OTHER, PRIMARY), Map.of(), Set.of("n2")),
                List.of(PEER)));
  }

  private Map<ServiceIp, Memory> stored() {
    try {
      return file().read().memories();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private TermFile file() {
    return TermFile.of(folder, "a/b", folder.resolve("boot"));
  }

  private Abdication abdication() {
    return new Abdication(
        folder,
        folder.resolve("boot"),
        new Abdication.Host() {
          @Override
          public void removeAddresses(Set<ServiceIp> ips) throws IOException {
            if (!removable) {
              throw new IOException("not permitted");
            }
            removed.addAll(ips);
          }

          @Override
          public void tell(List<Echo> notices) {
            storedWhenTold = stored();
            told.addAll(notices);
          }
        });
  }
}
