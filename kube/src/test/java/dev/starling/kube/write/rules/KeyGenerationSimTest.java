package dev.starling.kube.write.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.histories.seeds.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Speakers race for one Secret. Watches lag, requests and answers are delayed or lost, speakers
 * restart, and an operator empties, deletes, relabels and corrupts the Secret.
 */
class KeyGenerationSimTest {
  private static final long TICK_NANOS = 100_000_000L;
  private static final int FAULTY_TICKS = 600;
  private static final int CALM_TICKS = 300;
  private static final String MALFORMED = "malformed";

  @Test
  void noValueIsOverwrittenAndAllSpeakersEndWithTheKeyOfTheSecret() {
    int generated = 0;
    for (long seed : Seeds.of(500)) {
      Run run = new Run(seed, true);
      assertThat(run.overwritten).as("seed %d", seed).isZero();
      assertThat(run.secret()).as("seed %d", seed).startsWith("key");
      assertThat(run.speakers).as("seed %d", seed).allMatch(it -> run.isCurrent(it.key));
      generated += run.keys;
    }
    assertThat(generated).isPositive();
  }

  @Test
  void withoutTheConditionOnTheVersionAValueIsOverwritten() {
    assertThat(LongStream.range(0, 20)).anyMatch(seed -> new Run(seed, false).overwritten > 0);
  }

  private static final class Speaker {
    private final KeyGeneration generation;
    private int seen = -1;
    private boolean writing;
    private @Nullable String key;

    Speaker(long nowNanos) {
      generation = new KeyGeneration(nowNanos);
    }
  }

  private record Request(Speaker from, String version) {}

  private static final class Run {
    private final Random random;
    private final boolean conditional;
    private final List<Speaker> speakers = new ArrayList<>();
    private final List<Request> requests = new ArrayList<>();

    /** The value at each version: null while the Secret is deleted. */
    private final List<@Nullable String> history = new ArrayList<>();

    private long now;
    private int keys;
    private int overwritten;

    Run(long seed, boolean conditional) {
      this.conditional = conditional;
      random = new Random(seed);
      history.add("");
      IntStream.range(0, 2 + random.nextInt(6)).forEach(_ -> speakers.add(new Speaker(0)));
      for (int tick = 0; tick < FAULTY_TICKS; tick++) {
        disturb();
        step(true);
      }
      if (secret() == null || MALFORMED.equals(secret())) {
        history.add("");
      }
      for (int tick = 0; tick < CALM_TICKS; tick++) {
        step(false);
      }
    }

    @Nullable String secret() {
      return history.getLast();
    }

    boolean isCurrent(@Nullable String key) {
      return key != null && key.equals(secret());
    }

    private void disturb() {
      switch (random.nextInt(150)) {
        case 0, 1 -> history.add("");
        case 2 -> history.add(null);
        case 3 -> history.add(MALFORMED);
        case 4, 5 -> history.add(secret());
        case 6, 7, 8 -> speakers.set(random.nextInt(speakers.size()), new Speaker(now));
        default -> {}
      }
    }

    private void step(boolean faulty) {
      now += TICK_NANOS;
      for (Speaker speaker : speakers) {
        if (speaker.seen < history.size() - 1 && (!faulty || random.nextInt(8) == 0)) {
          hear(speaker, random.nextInt(speaker.seen + 1, history.size()));
        }
        String version = speaker.writing ? null : speaker.generation.dueVersion(now);
        if (version != null) {
          speaker.writing = true;
          requests.add(new Request(speaker, version));
        }
      }
      if (!requests.isEmpty() && (!faulty || random.nextInt(4) == 0)) {
        deliver(requests.remove(random.nextInt(requests.size())), faulty);
      }
    }

    private void hear(Speaker speaker, int version) {
      speaker.seen = version;
      String value = history.get(version);
      if (value == null) {
        speaker.generation.missing();
      } else if (value.isEmpty()) {
        speaker.generation.empty(Integer.toString(version), now);
      } else {
        speaker.generation.filled(now);
        speaker.key = value.equals(MALFORMED) ? speaker.key : value;
      }
    }

    private void deliver(Request request, boolean faulty) {
      WriteOutcome outcome = new WriteOutcome.Unreachable("timed out");
      switch (faulty ? random.nextInt(5) : -1) {
        case 0 -> {} // The request is lost.
        case 1 -> apply(request.version); // The answer is lost.
        case 2 -> requests.add(request); // The request arrives after its sender gave up.
        default -> outcome = apply(request.version);
      }
      request.from.writing = false;
      request.from.generation.answered(request.version, outcome, now);
    }

    private WriteOutcome apply(String version) {
      String value = secret();
      if (value == null) {
        return new WriteOutcome.Refused("not found");
      }
      if (conditional && !version.equals(Integer.toString(history.size() - 1))) {
        return new WriteOutcome.Conflicted("modified");
      }
      overwritten += value.isEmpty() ? 0 : 1;
      history.add("key" + keys++);
      return new WriteOutcome.Written("uid", Integer.toString(history.size() - 1));
    }
  }
}
