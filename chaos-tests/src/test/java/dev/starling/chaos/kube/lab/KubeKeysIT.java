package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Steadiness;
import dev.starling.chaos.Watch;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import dev.starling.chaos.nodes.SpeakerFiles;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The key in the Secret is replaced, at the worst moments. */
@Tag("long")
@Tag("kubernetes")
@Tag("security")
class KubeKeysIT extends SpeakersCase {
  private static final Duration BACK_LIMIT = Duration.ofSeconds(60);

  /** Beyond the time for which a speaker that starts waits for the others. */
  private static final long APART_MILLIS = 8_000;

  @Test
  void theKeyIsTakenFromTheSecretWhereTheFileStaysOld() {
    Watch watch = Watch.start(lab);
    for (int round = 0; round < 2; round++) {
      String old = newestKey(owner).id();
      long since = System.nanoTime();
      cluster.writeKey(SpeakerFiles.newKey());
      awaitKey(LIMIT, old);
      double millis = Millis.between(since, System.nanoTime());
      tell("all hold the new key after %.0f ms, kubectl's own time in it", millis);
    }
    watch.noViewChange().nothingLost();

    restart(List.of(heir), Posix.SIGTERM);
    Steadiness.await(lab);
    watch.nothingLost();
  }

  /** So the second rotation begins before the first one is done. */
  @Test
  void theKeyMayChangeTwiceWhileOneNodeHearsNothingFromTheApiServer() {
    String deaf = Plan.order(lab.plan().nodes(), lab.plan().ipv4()).getLast();
    String old = newestKey(owner).id();
    Watch watch = Watch.since(lab, lab.network().rule(Network.part(deaf, CONTROL)));
    String first = awaitKeyWithout(deaf, SpeakerFiles.newKey(), old);
    awaitKeyWithout(deaf, SpeakerFiles.newKey(), old, first);
    assertThat(newestKey(deaf).id()).isEqualTo(old);
    assertThat(newestKey(owner).heldByAll()).isFalse();

    lab.network().heal();
    awaitKey(BACK_LIMIT, old, first);
    watch.noViewChange().nothingLost().onlyFrom(owner);
  }

  /** A kubelet may have mounted the Secret before its change, or after. */
  @ParameterizedTest
  @ValueSource(booleans = false)
  void theKeyMayChangeWhileTheOwnerRestarts(boolean mountedAfter) {
    String old = newestKey(owner).id();
    String key = SpeakerFiles.newKey();
    Watch watch = Watch.start(lab);
    lab.speaker(owner).end(Posix.SIGTERM);
    lab.speaker(owner).awaitEnd(END_LIMIT);
    cluster.writeKey(key);
    if (mountedAfter) {
      lab.files().giveKeys(owner, List.of(key));
    }
    lab.speaker(owner).startAgain();
    awaitKey(LIMIT, old);
    Steadiness.await(lab);

    watch.briefOverlap().nothingLost().clientEndsAt(owner);
    assertThat(watch.views().get(heir))
        .as("the views of the restart, and no others")
        .extracting(List::size)
        .containsExactly(2, 3);
  }

  @Test
  void theOwnerMayRestartWithTheNewKeyAlreadyMounted() {
    theKeyMayChangeWhileTheOwnerRestarts(true);
  }

  /** These two have no key in common, and the third has one with each. */
  @Test
  void aSpeakerMayStartWithTheNewKeyWhileTheOwnerCannotGetIt() {
    String old = newestKey(owner).id();
    String key = SpeakerFiles.newKey();
    Watch watch = Watch.since(lab, lab.network().rule(Network.part(owner, CONTROL)));
    awaitKeyWithout(owner, key, old);
    lab.files().giveKeys(heir, List.of(key));
    restart(List.of(heir), Posix.SIGTERM);
    Patience.pause(APART_MILLIS);

    lab.network().heal();
    awaitKey(BACK_LIMIT, old);
    Steadiness.await(lab);
    watch.briefOverlap().nothingLost().clientEndsAt(owner);
  }

  /** Writes a key into the Secret, waits until all but one hold it, and returns its id. */
  private String awaitKeyWithout(String deaf, String key, String... old) {
    cluster.writeKey(key);
    Patience.await(
        "all but " + deaf + " hold the new key",
        LIMIT,
        () ->
            without(deaf).stream().map(node -> newestKey(node).id()).distinct().count() == 1
                && !List.of(old).contains(newestKey(heir).id()),
        () -> Steadiness.describe(lab));
    return newestKey(heir).id();
  }
}
