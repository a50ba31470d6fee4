package dev.starling.membership.jgroups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.stack.Protocol;
import org.junit.jupiter.api.Test;

/** Our lists of what may be on the wire, against those of the JGroups that is built with. */
final class WireIdsIT {
  private static final Pattern ENTRY = Pattern.compile("<class id=\"(\\d+)\"\\s+name=\"([^\"]+)\"");

  /** JGroups' number for the header of its FD_SOCK. */
  private static final short FOREIGN_HEADER = 51;

  @Test
  void everyNumberIsTheOneThatJGroupsGives() throws IOException {
    assertThat(entries(WireIds.MAGIC_NUMBERS))
        .isNotEmpty()
        .isSubsetOf(entries(ClassConfigurator.MAGIC_NUMBER_FILE));
    assertThat(entries(WireIds.PROTOCOL_IDS))
        .isNotEmpty()
        .isSubsetOf(entries(ClassConfigurator.PROTOCOL_ID_FILE));
  }

  /** JGroups gives 0 to a protocol that is not listed, and two such would read each other's. */
  @Test
  void everyProtocolOfTheStackHasANumberOfItsOwn() {
    try (Cluster cluster = Cluster.of("numbers", 1)) {
      assertThat(cluster.speakers.getFirst().protocols())
          .extracting(Protocol::getId)
          .doesNotContain((short) 0)
          .doesNotHaveDuplicates();
    }
  }

  @Test
  void whatNoSpeakerSendsHasNoNumber() {
    try (var _ = Cluster.of("unknown", 1)) {
      assertThatThrownBy(() -> ClassConfigurator.create(FOREIGN_HEADER))
          .isInstanceOf(ClassNotFoundException.class);
    }
  }

  private static List<String> entries(String resource) throws IOException {
    try (InputStream in = ClassLoader.getSystemResourceAsStream(resource)) {
      String text = new String(Objects.requireNonNull(in, resource).readAllBytes(), UTF_8);
      return ENTRY.matcher(text).results().map(at -> at.group(1) + " " + at.group(2)).toList();
    }
  }
}
