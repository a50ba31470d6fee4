package dev.starling.chaos.bench;

import dev.starling.chaos.measure.Distribution;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Patience;
import java.util.ArrayList;
import java.util.List;

/**
 * How long a product took from the start of all its daemons at once to the first claim of the IP.
 *
 * @param product the product's name
 * @param millis the time of each run
 */
public record ColdStart(String product, List<Double> millis) {
  private static final int RUNS = 3;

  /** Copies the list. */
  public ColdStart {
    millis = List.copyOf(millis);
  }

  /** Starts and kills the product several times in a bed where none of its daemons runs. */
  static ColdStart measure(Bed bed, String product) {
    Installation installation = bed.installation();
    List<Double> millis = new ArrayList<>();
    for (int run = 0; run < RUNS; run++) {
      bed.plan().nodes().forEach(node -> installation.site(node).prepare());
      // After the preparation: a kernel that still had the IP would answer.
      bed.inquire();
      long began = System.nanoTime();
      bed.plan().nodes().forEach(installation::start);
      Patience.await(
          "the first claim of the IP",
          bed.steadyLimit(),
          () -> {
            installation.checkAlive();
            return !bed.since(began).frames().isEmpty();
          },
          () -> "no frame");
      millis.add(Millis.between(began, bed.since(began).frames().getFirst().nanos()));
      bed.hush();
      installation.killAll();
    }
    return new ColdStart(product, millis);
  }

  Distribution times() {
    return new Distribution(millis, 0);
  }
}
