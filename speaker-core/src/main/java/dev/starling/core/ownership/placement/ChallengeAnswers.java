package dev.starling.core.ownership.placement;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.ownership.placement.ChallengeField.Answer;
import dev.starling.core.ownership.placement.ChallengeField.Challenge;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Answers the health challenges of the peers, each after the checks that it names have run.
 *
 * <p>Suppose that all hosts check one database, and the owner n1 notices its failure first. n1
 * challenges its peers before it gives up its IP. This class has n2 repeat those checks at once,
 * and answers only when they have run. So n1 compares itself with a fresh result of n2. Without the
 * answer, n1 would wait until its deadline, which delays a real failover. With an answer before the
 * rerun, the IP would move to a host that is no better. {@link HealthChange} has the challenger's
 * side, and SharedCheckSimTest shows both.
 */
final class ChallengeAnswers {
  private static final class Reply {
    /** Whether the challenger may raise its rank on the answer. */
    final boolean recovery;

    @Nullable Answer answer;
    boolean released;

    Reply(boolean recovery) {
      this.recovery = recovery;
    }
  }

  private final Map<Long, Reply> replies = new LinkedHashMap<>();

  /**
   * Takes the open challenges of all peers, and returns the checks to run. A challenge beyond
   * {@link ChallengeField#ANSWERS_MAX} waits until an earlier one is withdrawn.
   *
   * @param services returns the name for a hash; null if this node has no check to repeat
   */
  List<Effect.RunChecks> follow(List<Challenge> open, IntFunction<@Nullable String> services) {
    Set<Long> ids = new HashSet<>();
    for (Challenge challenge : open) {
      ids.add(challenge.id());
    }
    replies.keySet().retainAll(ids);
    List<Effect.RunChecks> runs = new ArrayList<>();
    for (Challenge each : open) {
      if (replies.size() < ChallengeField.ANSWERS_MAX && !replies.containsKey(each.id())) {
        var reply = new Reply(each.failing() != 0);
        replies.put(each.id(), reply);
        String service = services.apply(each.service());
        if (service == null) {
          reply.answer = new Answer(each.id(), false);
        } else {
          runs.add(new Effect.RunChecks(each.id(), service, each.passing(), each.failing(), false));
        }
      }
    }
    return runs;
  }

  void ran(Event.ChecksRan result) {
    Reply reply = replies.get(result.id());
    if (reply != null) {
      reply.answer = new Answer(result.id(), result.unsteady());
    }
  }

  /**
   * Releases the answers that are ready. This node elects by its worst unacknowledged standing, so
   * a peer that recovered before the acknowledgements would outrank it.
   */
  void release(boolean standingAcknowledged) {
    for (Reply reply : replies.values()) {
      reply.released |= reply.answer != null && (standingAcknowledged || !reply.recovery);
    }
  }

  List<Answer> released() {
    List<Answer> answers = new ArrayList<>();
    for (Reply reply : replies.values()) {
      if (reply.released && reply.answer != null) {
        answers.add(reply.answer);
      }
    }
    return answers;
  }

  /** Returns the number of answers, including those that are not released yet. */
  int size() {
    return replies.size();
  }
}
