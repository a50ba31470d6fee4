package dev.starling.core.ownership.placement;

import dev.starling.core.step.wire.FieldCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member's open health challenges, and its answers to those of its peers, as a field of its
 * description.
 *
 * <p>With a <i>challenge</i>, n1 asks its peers to repeat some checks before a change of its own
 * health moves an IP ({@link HealthChange}). An answer travels in the same description as the
 * standing that follows from the rerun. So n1 can never see the answer beside an old result, and
 * move an IP to a host that fails too.
 *
 * <p>On the wire: the number of challenges (1 byte), each as its id (8 bytes), service (4) and two
 * sets of checks (4 each); then the number of answers (1 byte), each as the id of the challenge (8
 * bytes) and a byte of flags (1 unsteady).
 */
record ChallengeField(List<Challenge> challenges, List<Answer> answers) {
  static final int CHALLENGES_MAX = 32;
  static final int ANSWERS_MAX = 128;
  static final ChallengeField EMPTY = new ChallengeField(List.of(), List.of());

  private static final int COUNTS_BYTES = 2;
  private static final int CHALLENGE_BYTES = 20;
  private static final int ANSWER_BYTES = 9;
  private static final int UNSTEADY = 1;

  /**
   * Asks the peers to repeat checks.
   *
   * @param service the {@link String#hashCode} of the service's name
   * @param passing the checks to repeat if they pass on the peer, as a set of bits
   * @param failing the checks to repeat if they fail on the peer
   */
  record Challenge(long id, int service, int passing, int failing) {}

  /**
   * States that the standing in the same description follows from runs after the challenge.
   *
   * @param unsteady whether one of the repeated checks has recently had the opposite result
   */
  record Answer(long id, boolean unsteady) {}

  /** Reads a field; returns null if it is malformed. */
  static @Nullable ChallengeField parse(List<Byte> field) {
    return FieldCodec.read(field, ChallengeField::read);
  }

  private static ChallengeField read(ByteBuffer in) {
    List<Challenge> challenges = new ArrayList<>();
    for (int left = count(in, CHALLENGES_MAX); left > 0; left--) {
      challenges.add(new Challenge(in.getLong(), in.getInt(), in.getInt(), in.getInt()));
    }
    List<Answer> answers = new ArrayList<>();
    for (int left = count(in, ANSWERS_MAX); left > 0; left--) {
      answers.add(new Answer(in.getLong(), (in.get() & UNSTEADY) != 0));
    }
    return new ChallengeField(challenges, answers);
  }

  private static int count(ByteBuffer in, int max) {
    int count = Byte.toUnsignedInt(in.get());
    if (count > max) {
      throw new IllegalArgumentException(count + " items");
    }
    return count;
  }

  /** Returns the size of a field; an empty one is not sent. */
  static int bytes(int challenges, int answers) {
    int items = challenges * CHALLENGE_BYTES + answers * ANSWER_BYTES;
    return items == 0 ? 0 : COUNTS_BYTES + items;
  }

  /** Returns the bytes, or null if the field is empty. */
  @Nullable List<Byte> encode() {
    int size = bytes(challenges.size(), answers.size());
    if (size == 0) {
      return null;
    }
    ByteBuffer out = ByteBuffer.allocate(size).put((byte) challenges.size());
    for (Challenge each : challenges) {
      out.putLong(each.id).putInt(each.service).putInt(each.passing).putInt(each.failing);
    }
    out.put((byte) answers.size());
    for (Answer each : answers) {
      out.putLong(each.id).put((byte) (each.unsteady ? UNSTEADY : 0));
    }
    return FieldCodec.written(out);
  }

  @Nullable Answer answerTo(long id) {
    for (Answer answer : answers) {
      if (answer.id == id) {
        return answer;
      }
    }
    return null;
  }
}
