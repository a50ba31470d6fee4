package dev.starling.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Steadiness.Expected;
import dev.starling.chaos.history.stage.LabFaults;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.SpeakerFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The key is replaced, at any pace and beside any failure. */
@SharedLab("five-hosts")
@Tag("hosts")
@Tag("security")
@Tag("long")
class KeyChaosIT extends ChaosCase {
  /** How long a failure that moves no IP lasts once everybody who can has the new key. */
  private static final int FAILURE_MILLIS = 1_000;

  /** Between two nodes' new key files. */
  private static final long PACE_MILLIS = 300;

  @Test
  void aNewKeyOnOneNodeAfterTheOtherChangesNothing() {
    Watch watch = Watch.start(lab);
    String next = SpeakerFiles.newKey();
    for (String node : nodes) {
      keys.give(List.of(node), next);
    }
    keys.awaitOne();
    Steadiness.await(lab);
    watch.noViewChange().nothingLost().onlyFrom(owner);

    Watch after = Watch.since(lab, lab.network().onSwitch(Network.cut(owner)));
    Steadiness.await(lab, Expected.of(others(owner)));
    after.oneOwner().takenOverWithoutGrace(owner);
  }

  @Test
  void aSecondRotationMayBeginBeforeTheFirstIsDone() {
    Watch watch = Watch.start(lab);
    String second = SpeakerFiles.newKey();
    keys.give(nodes.subList(0, 2), SpeakerFiles.newKey());
    keys.give(nodes.subList(2, 4), second);
    assertThat(nodes.stream().map(keys::newest).distinct()).hasSize(3);
    keys.give(others(nodes.get(2), nodes.get(3)), second);
    keys.awaitOne();
    Steadiness.await(lab);

    watch.noViewChange().nothingLost().onlyFrom(owner);
  }

  @Test
  void aSpeakerLeftOnTheOldKeyStaysAMemberAlsoAfterARestart() {
    String late = others(owner, heir).getFirst();
    Watch watch = Watch.start(lab);
    String next = SpeakerFiles.newKey();
    keys.give(others(late), next);
    Patience.pause(1_000);
    watch.noViewChange();

    restart(late, Posix.SIGTERM);
    Steadiness.await(lab);
    watch.oneOwner().nothingLost().onlyFrom(owner);

    keys.give(List.of(late), next);
    keys.awaitOne();
  }

  @Test
  void aSpeakerWithAWrongKeyIsNotHeardAndTakesNothing() {
    String stranger = others(owner, heir).getFirst();
    List<String> right = lab.files().keys(stranger);
    Watch watch = Watch.start(lab);
    restartWith(stranger, List.of(SpeakerFiles.newKey()));
    try {
      // The stranger's time to be heard begins when it runs, which is late on a busy machine.
      Patience.await(
          "the start of " + stranger,
          Duration.ofSeconds(30),
          () -> lab.status(stranger).isPresent(),
          () -> "no status");
      Patience.pause(4_000);
      assertThat(lab.status(stranger).orElseThrow().members()).containsExactly(stranger);
      watch.oneOwner().nothingLost().onlyFrom(owner);
    } finally {
      // Otherwise no other test would find the group complete.
      restartWith(stranger, right);
    }
  }

  @Test
  void aSpeakerThatStartsWithTheNewKeyOnlyWaitsForTheOthersToHaveIt() {
    String early = others(owner, heir).getFirst();
    String next = SpeakerFiles.newKey();
    Watch watch = Watch.start(lab);
    restartWith(early, List.of(next));
    Patience.pause(3_000);
    assertThat(lab.status(owner).orElseThrow().members()).doesNotContain(early);

    keys.give(others(early), next);
    Steadiness.await(lab);
    watch.oneOwner().nothingLost().onlyFrom(owner);
  }

  @Test
  void theKeyMayChangeWhileAllStart() {
    nodes.forEach(this::kill);
    Watch watch = Watch.start(lab);
    nodes.forEach(this::startIfEnded);
    String next = SpeakerFiles.newKey();
    for (String node : nodes) {
      Patience.pause(PACE_MILLIS);
      lab.files().giveKeys(node, List.of(next));
    }
    Steadiness.await(lab);
    keys.awaitOne();
    watch.briefOverlap().clientEndsAt(owner);
  }

  /** The owner is one of those that get the new key late. */
  @ParameterizedTest
  @EnumSource
  void theKeyMayChangeBesideAnyFailure(Failure failure) {
    String next = SpeakerFiles.newKey();
    Watch watch = Watch.start(lab);
    keys.give(nodes.subList(0, 2), next);
    LabFaults.Begun fault = failure.begin(lab, owner);
    List<String> late = new ArrayList<>(nodes.subList(2, 5));
    if (Set.of(Failure.CRASH, Failure.POWER, Failure.STOP, Failure.STALL).contains(failure)) {
      // It reads the file when it is back.
      late.remove(owner);
      lab.files().giveKeys(owner, List.of(next));
    }
    keys.give(late, next);
    switch (failure) {
      case CRASH, POWER, STOP, STALL, CABLE, LINK, MUTE, DEAF, SPLIT -> {
        Steadiness.await(
            lab, Expected.of(others(failure.struck(lab, owner).toArray(String[]::new))));
        watch.clientEndsAt(heir);
      }
      default -> Patience.pause(FAILURE_MILLIS);
    }
    fault.undo().run();
    Steadiness.await(lab);
    keys.awaitOne();

    (failure.mayOverlap() ? watch.briefOverlap() : watch.oneOwner()).clientEndsAt(owner);
  }

  private void restartWith(String node, List<String> texts) {
    speaker(node).end(Posix.SIGTERM);
    speaker(node).awaitEnd(EXIT_LIMIT);
    lab.files().giveKeys(node, texts);
    speaker(node).startAgain();
  }
}
