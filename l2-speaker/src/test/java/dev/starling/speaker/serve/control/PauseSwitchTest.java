package dev.starling.speaker.serve.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Event;
import dev.starling.core.Note;
import dev.starling.core.Owners;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.election.ServiceIp;
import dev.starling.settings.Configs;
import dev.starling.settings.plan.FilePlan;
import dev.starling.speaker.serve.control.PauseSwitch.Refusal;
import dev.starling.status.control.ControlReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("timed")
class PauseSwitchTest {
  private static final Control.Checks PASSING = (_, _) -> List.of();
  private static final Control.Checks FAILING = (_, _) -> List.of("tcp (failing)");
  private static final String SETTINGS =
      """
      node: n1
      keyFile: key
      peers: [{name: n1, address: 192.0.2.1}, {name: n2, address: 192.0.2.2}]
      services: [{name: db, ips: [192.0.2.100]}, {name: web, ips: [192.0.2.101]}]
      """;

  private final List<Event> posted = new ArrayList<>();
  private @Nullable PauseSwitch running;
  @TempDir Path folder;

  @BeforeEach
  void boot() throws IOException {
    Files.writeString(folder.resolve("boot"), "first");
  }

  @AfterEach
  void stop() {
    if (running != null) {
      running.writer().close(Duration.ofMinutes(1));
    }
  }

  @Test
  void aPauseOutlastsARestartUntilTheCoreEndsIt() throws Refusal {
    assertThat(start().pause("60000 db").otherUntil()).isEmpty();
    var pause = (Event.Paused) posted.getFirst();

    PauseSwitch next = start();
    assertThat(posted).containsExactly(pause);
    next.ended(new Note.PauseEnded("db", pause.endNanos(), /* moved= */ true));

    start();
    assertThat(posted).isEmpty();
  }

  @Test
  void aRebootEndsAPause() throws IOException, Refusal {
    start().pause("60000 db");
    stop();
    Files.writeString(folder.resolve("boot"), "second");

    start();
    assertThat(posted).isEmpty();
  }

  @Test
  void eachNameHasAFileUntilItsResume() throws IOException, Refusal {
    Files.writeString(folder.resolve("pause@damaged"), "{");
    start().pause("3600000/apt db");
    PauseSwitch pauses = start();
    assertThat(minutesLeft()).isEqualTo(60);
    assertThat(folder.resolve("pause@apt")).content().doesNotContain("apt");

    pauses.resume("0/apt db", PASSING);
    stop();
    assertThat(folder).isDirectoryNotContaining("glob:**/pause*");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/apt"})
  void theLaterEndWins(String name) throws Refusal {
    PauseSwitch pauses = start();
    pauses.pause("3600000 db");

    assertThat(pauses.pause("60000" + name + " db").otherUntil()).isEqualTo(latest().until());
    assertThat(minutesLeft()).isEqualTo(60);
    assertThat(pauses.pause("7200000" + name + " db").otherUntil()).isEmpty();
    assertThat(minutesLeft()).isEqualTo(120);
  }

  @Test
  void aResumeEndsOnlyThePauseOfItsNameAlsoAfterARestart() throws Refusal {
    start().pause("1800000 db");
    start().pause("3600000/apt db");
    PauseSwitch pauses = start();

    ControlReply.Pauses reply = pauses.resume("0/apt db", FAILING);
    assertThat(reply).isEqualTo(new ControlReply.Pauses(latest().until(), "", List.of(), false));
    assertThat(minutesLeft()).isEqualTo(30);

    pauses.pause("3600000/apt db");
    assertThat(pauses.resume("0 db", PASSING).otherName()).isEqualTo("apt");
    assertThat(minutesLeft()).isEqualTo(60);
  }

  @Test
  void aResumeTellsWhetherItHasEndedAPause() throws Refusal {
    PauseSwitch pauses = start();
    pauses.pause("1800000 db");

    assertThat(pauses.resume("0 db", PASSING).wasNotPaused()).isFalse();
    assertThat(pauses.resume("0 db", PASSING).wasNotPaused()).isTrue();
  }

  @Test
  void aMoveEndsThePausesOfAllNames() throws Refusal {
    PauseSwitch pauses = start();
    pauses.pause("1800000 db");
    pauses.pause("3600000/apt db");
    pauses.ended(new Note.PauseEnded("db", latest().endNanos(), /* moved= */ true));

    start();
    assertThat(posted).isEmpty();
  }

  @Test
  void aResumeWaitsForTheChecksUnlessItIsForced() throws Refusal {
    PauseSwitch pauses = start();
    pauses.pause("3600000 db");
    pauses.pause("30000/about-to-end db");

    assertThat(pauses.resume("0 db", FAILING).awaitedChecks()).containsExactly("tcp (failing)");
    assertThat(minutesLeft()).isEqualTo(60);
    pauses.pause("0/about-to-end db");
    pauses.pause("0 db");
    assertThat(minutesLeft()).isZero();
  }

  @Test
  void aDiskThatRefusesTheFileDelaysNoPauseAndNoResume() throws IOException, Refusal {
    Files.createDirectories(folder.resolve("pause/not-empty"));
    PauseSwitch pauses = start();

    pauses.pause("3600000 db");
    assertThat(minutesLeft()).isEqualTo(60);
    assertThat(pauses.writer().awaitStored(Duration.ofMinutes(1))).startsWith("cannot update");
    pauses.resume("0 db", PASSING);
    assertThat(minutesLeft()).isZero();
  }

  @Test
  void theNumberOfNamesIsLimited() throws Refusal {
    PauseSwitch pauses = start();
    for (int i = 0; i < 16; i++) {
      pauses.pause("600000/job" + i + " db");
    }

    assertThatThrownBy(() -> pauses.pause("600000/more db")).hasMessageContaining("16 pauses");
  }

  @Test
  void aRefusalNamesItsCauseAndChangesNothing() {
    PauseSwitch pauses = start();

    assertThatThrownBy(() -> pauses.pause("60000 web"))
        .hasMessage("n2 owns web; run the command there");
    assertThatThrownBy(() -> pauses.resume("0 web", PASSING)).hasMessageStartingWith("n2 owns web");
    assertThatThrownBy(() -> pauses.pause("60000 shop"))
        .hasMessageStartingWith("no service 'shop'");
    for (String bad :
        List.of("", "db", "-1 db", "86400001 db", "99999999999999999999 db", "1/ db")) {
      assertThatThrownBy(() -> pauses.pause(bad)).hasMessageContaining("does not know");
    }
    assertThat(posted).isEmpty();
  }

  private Event.Paused latest() {
    return (Event.Paused) posted.getLast();
  }

  /** Returns the length of the pause that the core knows, to the nearest minute. */
  private long minutesLeft() {
    return Math.round((latest().endNanos() - System.nanoTime()) / 60e9);
  }

  private PauseSwitch start() {
    stop();
    posted.clear();
    var pauses =
        new PauseSwitch("n1", new PauseFile(folder.resolve("pause"), folder.resolve("boot")));
    running = pauses;
    pauses.restore(posted::add);
    var byIp = Map.of(ServiceIp.of("192.0.2.100"), "n1", ServiceIp.of("192.0.2.101"), "n2");
    pauses.ownersChanged(
        new Owners(
            new TreeMap<>(byIp),
            new TreeSet<>(),
            FilePlan.of(Configs.extended(SETTINGS), Peering.NONE).plan(),
            new TreeSet<>(),
            false,
            Set.of()));
    return pauses;
  }
}
