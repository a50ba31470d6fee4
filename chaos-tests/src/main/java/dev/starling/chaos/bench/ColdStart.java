package dev.starling.chaos.bench;

import dev.starling.chaos.measure.Distribution;
import dev.starling.chaos.measure.Millis;
import dev.starling.chaos.netns.Patience;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a product took from the start of all its daemons at once to the first claim of the IP.
 *
 * @param product the product's name
 * @param millis the time of each run
 * @param cpuMillis the CPU time of each run, as the mean of the nodes
 */
public record ColdStart(String product, List<Double> millis, List<Double> cpuMillis) {
  /** Copies the lists. */
  public ColdStart {
    millis = List.copyOf(millis);
    cpuMillis = List.copyOf(cpuMillis);
  }

  /** Starts the product once in a bed where none of its daemons runs, and leaves it running. */
  static ColdStart measure(Bed bed, String product) {
    Installation installation = bed.installation();
    List<String> nodes = bed.plan().nodes();
    nodes.forEach(node -> installation.site(node).prepare());
    // After the preparation: a kernel that still had the IP would answer.
    bed.inquire();
    long began = System.nanoTime();
    nodes.forEach(installation::start);
    Patience.await(
        "the first claim of the IP",
        bed.steadyLimit(),
        () -> {
          installation.checkAlive();
          return !bed.since(began).frames().isEmpty();
        },
        () -> "no frame");
    double cpuMillis = (double) installation.cpuTime().toMillis() / nodes.size();
    double millis = Millis.between(began, bed.since(began).frames().getFirst().nanos());
    return new ColdStart(product, List.of(millis), List.of(cpuMillis));
  }

  /** These runs, and then those of {@code later}. */
  ColdStart and(ColdStart later) {
    return new ColdStart(
        product,
        Stream.concat(millis.stream(), later.millis.stream()).toList(),
        Stream.concat(cpuMillis.stream(), later.cpuMillis.stream()).toList());
  }

  Distribution times() {
    return Distribution.of(millis);
  }

  Distribution cpuTimes() {
    return Distribution.of(cpuMillis);
  }
}
