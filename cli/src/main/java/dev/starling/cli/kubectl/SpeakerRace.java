package dev.starling.cli.kubectl;

import dev.starling.cli.Failure;
import dev.starling.cli.child.Child;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first speaker that answers. The Pod of a dead node stays Ready for most of a minute,
 * and kubectl hangs on it. So the attempts overlap, as in Happy Eyeballs (RFC 8305).
 */
final class SpeakerRace {
  /** The time that one attempt may take. */
  static final Duration ATTEMPT_LIMIT = Duration.ofSeconds(15);

  private static final Duration STAGGER = Duration.ofSeconds(2);
  private static final int MAX_ATTEMPTS = 8;

  /** A running kubectl that tries to reach one speaker. */
  interface Attempt extends AutoCloseable {
    DaemonSetPod pod();

    /** Returns once the speaker has answered; throws within about the limit if it does not. */
    void awaitAnswer();

    @Override
    void close();
  }

  private record Result<T>(T attempt, @Nullable RuntimeException failure) {}

  private SpeakerRace() {}

  /** Returns the successful attempt, and closes the others. */
  static <T extends Attempt> T first(
      List<DaemonSetPod> pods, Function<DaemonSetPod, T> start, Consumer<String> warning) {
    List<DaemonSetPod> order = order(pods);
    List<T> started = new ArrayList<>();
    BlockingQueue<Result<T>> results = new LinkedBlockingQueue<>();
    Map<DaemonSetPod, String> failures = new LinkedHashMap<>();
    try {
      while (failures.size() < order.size()) {
        if (started.size() < order.size()) {
          T attempt = start.apply(order.get(started.size()));
          started.add(attempt);
          Thread.ofPlatform().daemon().start(() -> results.add(await(attempt)));
        }
        Result<T> result = results.poll(STAGGER.toMillis(), TimeUnit.MILLISECONDS);
        if (result == null) {
          continue;
        }
        DaemonSetPod pod = result.attempt().pod();
        switch (result.failure()) {
          case null -> {
            if (!pod.equals(order.getFirst())) {
              String first = order.getFirst().node();
              warning.accept("no answer from " + first + "; asking the speaker on " + pod.node());
            }
            started.remove(result.attempt());
            return result.attempt();
          }
          case Failure failure -> failures.put(pod, pod.node() + " (" + failure.getMessage() + ")");
          case RuntimeException other -> throw other;
        }
      }
      throw new Failure(
          failures.values().stream().collect(Collectors.joining(", ", "no speaker answers: ", "")));
    } catch (InterruptedException _) {
      throw Child.interrupted();
    } finally {
      started.forEach(Attempt::close);
    }
  }

  /** Of many Pods, takes a sample of the Ready ones: neighbours by name often share a rack. */
  static List<DaemonSetPod> order(List<DaemonSetPod> pods) {
    int step = Math.max(1, (int) pods.stream().filter(DaemonSetPod::ready).count() / MAX_ATTEMPTS);
    List<DaemonSetPod> order = new ArrayList<>();
    for (int i = 0; i < pods.size() && order.size() < MAX_ATTEMPTS; i += step) {
      order.add(pods.get(i));
    }
    return order;
  }

  private static <T extends Attempt> Result<T> await(T attempt) {
    try {
      attempt.awaitAnswer();
      return new Result<>(attempt, null);
    } catch (RuntimeException e) {
      return new Result<>(attempt, e);
    }
  }
}
