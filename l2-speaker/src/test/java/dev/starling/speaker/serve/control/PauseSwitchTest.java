package dev.starling.speaker.serve.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.Note;
import dev.starling.core.Owners;
import dev.starling.election.ServiceIp;
import dev.starling.settings.Configs;
import dev.starling.settings.plan.FilePlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PauseSwitchTest {
  private static final String SETTINGS =
      """
      node: n1
      keyFile: key
      peers: [{name: n1, address: 192.0.2.1}, {name: n2, address: 192.0.2.2}]
      services: [{name: db, ips: [192.0.2.100]}, {name: web, ips: [192.0.2.101]}]
      """;

  private final List<Event> posted = new ArrayList<>();
  @TempDir Path folder;

  @BeforeEach
  void boot() throws IOException {
    Files.writeString(folder.resolve("boot"), "first");
  }

  @Test
  void aPauseOutlastsARestartUntilTheCoreEndsIt() {
    assertThat(start().ask("60000 db")).isEmpty();
    var pause = (Event.Paused) posted.getFirst();

    PauseSwitch next = start();
    assertThat(posted).containsExactly(pause);
    next.ended(new Note.PauseEnded("db", pause.endNanos(), /* moved= */ true));

    start();
    assertThat(posted).isEmpty();
  }

  @Test
  void aRebootEndsAPause() throws IOException {
    assertThat(start().ask("60000 db")).isEmpty();
    Files.writeString(folder.resolve("boot"), "second");

    start();
    assertThat(posted).isEmpty();
  }

  @Test
  void aRefusalNamesItsCauseAndChangesNothing() {
    PauseSwitch pauses = start();

    assertThat(pauses.ask("60000 web")).isEqualTo("n2 owns web; run the command there");
    assertThat(pauses.ask("60000 shop")).startsWith("no service 'shop'");
    for (String bad : List.of("", "db", "-1 db", "86400001 db", "99999999999999999999 db")) {
      assertThat(pauses.ask(bad)).contains("does not know");
    }
    assertThat(posted).isEmpty();
  }

  private PauseSwitch start() {
    posted.clear();
    var pauses = new PauseSwitch("n1", folder.resolve("pause"), folder.resolve("boot"));
    pauses.restore(posted::add);
    var byIp = Map.of(ServiceIp.of("192.0.2.100"), "n1", ServiceIp.of("192.0.2.101"), "n2");
    pauses.ownersChanged(
        new Owners(
            new TreeMap<>(byIp),
            new TreeSet<>(),
            FilePlan.of(Configs.extended(SETTINGS)).plan(),
            new TreeSet<>(),
            false,
            Set.of()));
    return pauses;
  }
}
