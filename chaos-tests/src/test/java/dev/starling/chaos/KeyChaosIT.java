package dev.starling.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Steadiness.Expected;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.NodeStatus;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.soak.Deed;
import dev.starling.chaos.soak.Strike;
import dev.starling.chaos.soak.Trouble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The key is replaced, at any pace and beside any failure. */
class KeyChaosIT extends ChaosCase {
  /** How long a failure that moves no IP lasts once everybody who can has the new key. */
  private static final int FAILURE_MILLIS = 1_000;

  /** Between two nodes' new key files. */
  private static final long PACE_MILLIS = 300;

  private static final Duration KEY_LIMIT = Duration.ofSeconds(10);

  @Override
  protected LabSetup setup() {
    return LabSetup.of(5, Needs.lab()).withObserver();
  }

  @Test
  void aNewKeyOnOneNodeAfterTheOtherChangesNothing() {
    Watch watch = Watch.start(lab);
    String next = SpeakerFiles.newKey();
    for (String node : nodes) {
      giveKey(List.of(node), next);
    }
    awaitOneKey();
    Steadiness.await(lab);
    watch.noViewChange().nothingLost().onlyFrom(owner);

    Watch after = Watch.since(lab, lab.network().onSwitch(Network.cut(owner)));
    Steadiness.await(lab, Expected.of(others(owner)));
    after.oneOwner().takenOverWithin(owner, Bounds.SILENCE_MILLIS);
  }

  @Test
  void aSecondRotationMayBeginBeforeTheFirstIsDone() {
    Watch watch = Watch.start(lab);
    String second = SpeakerFiles.newKey();
    giveKey(nodes.subList(0, 2), SpeakerFiles.newKey());
    giveKey(nodes.subList(2, 4), second);
    assertThat(nodes.stream().map(this::newestKey).distinct()).hasSize(3);
    giveKey(others(nodes.get(2), nodes.get(3)), second);
    awaitOneKey();
    Steadiness.await(lab);

    watch.noViewChange().nothingLost().onlyFrom(owner);
  }

  @Test
  void aSpeakerLeftOnTheOldKeyStaysAMemberAlsoAfterARestart() {
    String late = others(owner, heir).getFirst();
    Watch watch = Watch.start(lab);
    String next = SpeakerFiles.newKey();
    giveKey(others(late), next);
    Patience.pause(1_000);
    watch.noViewChange();

    restart(late, Posix.SIGTERM);
    Steadiness.await(lab);
    watch.oneOwner().nothingLost().onlyFrom(owner);

    giveKey(List.of(late), next);
    awaitOneKey();
  }

  @Test
  void aSpeakerWithAWrongKeyIsNotHeardAndTakesNothing() {
    String stranger = others(owner, heir).getFirst();
    List<String> right = lab.files().keys(stranger);
    Watch watch = Watch.start(lab);
    restartWith(stranger, List.of(SpeakerFiles.newKey()));
    try {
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

    giveKey(others(early), next);
    Steadiness.await(lab);
    watch.oneOwner().nothingLost().onlyFrom(owner);
  }

  @Test
  @Tag("long")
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
    awaitOneKey();
    watch.overlapAtMost(Bounds.CLAIM_MILLIS).clientEndsAt(owner);
  }

  @ParameterizedTest
  @EnumSource(names = {"KILL", "POWER_OFF", "FREEZE", "CUT", "SPLIT", "LOSS", "RESTART"})
  void theKeyMayChangeBesideAFailure(Trouble failure) {
    changeBeside(failure);
  }

  @ParameterizedTest
  @EnumSource(names = {"LINK_DOWN", "MUTE", "DEAF", "DRAIN", "RELOADS", "PART", "DUPLICATES"})
  @Tag("long")
  void theKeyMayChangeBesideAnyFailure(Trouble failure) {
    changeBeside(failure);
  }

  /** The owner is one of those that get the new key late. */
  private void changeBeside(Trouble failure) {
    Deed deed = new Deed(lab);
    Strike strike = new Strike(failure, struckBy(failure), 0, FAILURE_MILLIS);
    String next = SpeakerFiles.newKey();
    Watch watch = Watch.start(lab);
    giveKey(nodes.subList(0, 2), next);
    deed.strike(strike);
    List<String> late = new ArrayList<>(nodes.subList(2, 5));
    if (failure.endsProcess() || failure == Trouble.FREEZE) {
      // It reads the file when it is back.
      late.remove(owner);
      lab.files().giveKeys(owner, List.of(next));
    }
    giveKey(late, next);
    switch (failure) {
      case KILL, POWER_OFF, RESTART, FREEZE, CUT, LINK_DOWN, MUTE, DEAF, SPLIT -> {
        Steadiness.await(lab, Expected.of(others(strike.nodes().toArray(String[]::new))));
        watch.clientEndsAt(heir);
      }
      default -> Patience.pause(FAILURE_MILLIS);
    }
    deed.undo(strike);
    Steadiness.await(lab);
    awaitOneKey();

    watch
        .overlapAtMost(failure == Trouble.LOSS ? Bounds.LOSS_MILLIS : failure.togetherMillis())
        .clientEndsAt(owner);
  }

  private List<String> struckBy(Trouble failure) {
    return switch (failure) {
      case SPLIT -> Injector.minority(lab.plan());
      case PART -> List.of(owner, heir);
      case LOSS, DUPLICATES -> nodes;
      default -> List.of(owner);
    };
  }

  /** Waits until every speaker has the same newest key, and knows that all have it. */
  private void awaitOneKey() {
    NodeStatus.Key held = new NodeStatus.Key(newestKey(owner), true);
    Patience.await(
        "every speaker to know that all hold " + held.id(),
        KEY_LIMIT,
        () ->
            nodes.stream()
                .allMatch(
                    node -> lab.status(node).map(NodeStatus::newestKey).equals(Optional.of(held))),
        () -> nodes.stream().map(this::newestKey).toList().toString());
  }

  private void restartWith(String node, List<String> keys) {
    speaker(node).end(Posix.SIGTERM);
    speaker(node).awaitEnd(EXIT_LIMIT);
    lab.files().giveKeys(node, keys);
    speaker(node).startAgain();
  }
}
