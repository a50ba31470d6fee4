package dev.starling.membership.seal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.membership.Keyring;
import dev.starling.membership.MasterKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A speaker accepts only the frames that a living peer has sealed since this speaker's start. */
final class FreshnessTest {
  private static final long SECOND = 1_000_000_000L;
  private static final MasterKey KEY = FrameTest.key(1);
  private static final Keyring RING = new Keyring(List.of(KEY));

  private long nanos;
  private long sessions;

  @Test
  void speakersWhoseClocksAreYearsApartMeetAndLoseNoFrame() {
    var sender = new Run();
    var receiver = new Run();
    nanos += SECOND;

    List<byte[]> challenges = receiver.receive(List.of(sender.say(1), sender.say(2)));
    assertThat(receiver.heard).isEmpty();
    receiver.receive(sender.receive(challenges));

    assertThat(receiver.receive(List.of(sender.say(3)))).isEmpty();
    assertThat(receiver.heard).containsExactly(1, 2, 3);
    assertThat(receiver.refused).isZero();
  }

  @Test
  void aRecordingOfAWholeMeetingTellsARestartedSpeakerNothing() {
    var sender = new Run();
    var before = new Run();
    List<byte[]> recording = new ArrayList<>(List.of(sender.say(1)));
    recording.addAll(sender.receive(before.receive(recording)));
    recording.add(sender.say(2));
    nanos += SECOND;

    var restarted = new Run();
    restarted.receive(recording);
    nanos += Freshness.HOLD_NANOS;
    restarted.freshness.expire(restarted.monotonicNanos());

    assertThat(restarted.heard).isEmpty();
    assertThat(restarted.refused).isEqualTo(2);
  }

  @Test
  void aLivingPeerVouchesOnlyForWhatItHasSealedSinceTheRestart() {
    var sender = new Run();
    byte[] old = sender.say(1);
    byte[] withheld = sender.say(2);
    nanos += SECOND / 10;
    var restarted = new Run();
    nanos += SECOND / 10;

    restarted.receive(sender.receive(restarted.receive(List.of(old, sender.say(3)))));
    restarted.receive(List.of(withheld));

    assertThat(restarted.heard).containsExactly(3);
  }

  @Test
  void aPeerDoesNotVouchForItsEarlierSpeaker() {
    var receiver = new Run();
    byte[] old = new Run().say(1);
    var successor = new Run();

    receiver.receive(successor.receive(receiver.receive(List.of(old))));

    assertThat(receiver.heard).isEmpty();
  }

  @Test
  void aForgottenSessionMustRespondAgain() {
    var sender = new Run();
    var receiver = new Run();
    byte[] first = sender.say(1);
    List<byte[]> response = sender.receive(receiver.receive(List.of(first)));
    receiver.receive(response);
    nanos += 60 * SECOND;

    receiver.opener.retain(new Keyring(List.of(FrameTest.key(2))));
    receiver.receive(response);
    receiver.receive(sender.receive(receiver.receive(List.of(first))));

    assertThat(receiver.heard).containsExactly(1);
  }

  @Test
  void theHeldFramesHaveALimit() {
    var silent = new Run();
    var receiver = new Run();
    for (int frame = 0; frame < Freshness.HELD_MAX + 7; frame++) {
      receiver.receive(List.of(silent.say(1)));
    }

    assertThat(receiver.refused).isEqualTo(7);
  }

  /** One run of a speaker, with clocks of its own. */
  private final class Run {
    final long session = ++sessions;
    final Sealer sealer = new Sealer(session, "blue");
    final Opener opener = new Opener(session, "blue");
    final List<Integer> heard = new ArrayList<>();
    final Freshness freshness;
    int refused;

    Run() {
      freshness = new Freshness(session, sealer, opener, monotonicNanos(), () -> refused++);
    }

    long monotonicNanos() {
      return nanos - session * 1_000 * SECOND;
    }

    long wallSeconds() {
      return session * 100_000_000;
    }

    byte[] say(int word) {
      return seal(new byte[] {(byte) word});
    }

    byte[] seal(byte[] data) {
      freshness.beforeSealing(monotonicNanos());
      return sealer.seal(KEY, KEY.id(), wallSeconds(), FrameTest.ROUTE, data, 0, data.length);
    }

    /** Returns the replies. */
    List<byte[]> receive(List<byte[]> frames) {
      List<byte[]> replies = new ArrayList<>();
      long now = monotonicNanos();
      for (byte[] each : frames) {
        if (opener.open(RING, FrameTest.ROUTE, each, 0, each.length, wallSeconds(), now)
            instanceof Opened.Frame frame) {
          freshness
              .take(frame, now, reply -> replies.add(seal(reply)))
              .forEach(it -> heard.add((int) it.data()[0]));
        }
      }
      return replies;
    }
  }
}
