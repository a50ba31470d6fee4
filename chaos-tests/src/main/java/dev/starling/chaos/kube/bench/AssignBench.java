package dev.starling.chaos.kube.bench;

import dev.starling.chaos.kube.KubeTools;
import dev.starling.chaos.measure.KernelCounts;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Measures one product. Each part has a new cluster and new processes. */
final class AssignBench {
  /** Lets the work for one Service end before the next one is created. */
  private static final long GAP_MILLIS = 500;

  /**
   * How much is measured.
   *
   * @param runs how many Services are created one at a time
   * @param services how many Services exist at rest
   * @param restSeconds how long requests are counted at rest
   * @param burst how many Services are created at once; 0 leaves that part out
   */
  record Sizes(int runs, int services, int restSeconds, int burst) {}

  private final KubeTools tools;
  private final LoadBalancer product;
  private final Sizes sizes;
  private final AssignResults results;

  AssignBench(KubeTools tools, LoadBalancer product, Sizes sizes, AssignResults results) {
    this.tools = tools;
    this.product = product;
    this.sizes = sizes;
    this.results = results;
  }

  void run() throws IOException {
    List<Double> with = fillAndRest(true);
    results.memory(product.name(), with);
    List<Double> without =
        product.assignsInSpeakers()
            ? fillAndRest(false)
            : with.subList(0, Testbed.PLAN.nodes().size());
    results.addedMemory(product.name(), with, without);
    if (sizes.burst() > 0) {
      burst();
    }
  }

  /** Returns the resident memory of each process at the end, in MiB. */
  private List<Double> fillAndRest(boolean assign) throws IOException {
    try (Testbed bed = new Testbed(tools)) {
      List<Long> processes = start(bed, assign);
      List<Double> millis = new ArrayList<>();
      for (String name : bed.services.prepare(sizes.runs())) {
        Patience.pause(assign ? GAP_MILLIS : 0);
        millis.add(bed.services.create(List.of(name), !assign).announced());
      }
      if (assign) {
        results.firstAnnouncement(product.name(), millis);
      }
      bed.services.create(bed.services.prepare(sizes.services() - sizes.runs() - 1), !assign);
      bed.awaitQuiet();
      Patience.pause(sizes.restSeconds() * 1_000L);
      if (assign) {
        results.atRest(product.name(), bed.audit.take());
      }
      return processes.stream().map(AssignBench::residentMib).toList();
    }
  }

  private void burst() throws IOException {
    try (Testbed bed = new Testbed(tools)) {
      start(bed, true);
      List<String> names = bed.services.prepare(sizes.burst());
      bed.awaitQuiet();
      results.burst(product.name(), bed.services.create(names, false), bed.audit.take());
    }
  }

  /** The product is ready when it has announced a first Service, which is not timed. */
  private List<Long> start(Testbed bed, boolean assign) throws IOException {
    List<Long> processes = product.start(bed, assign);
    bed.services.create(bed.services.prepare(1), !assign);
    return processes;
  }

  private static double residentMib(long process) {
    long kib = KernelCounts.residentKib(process);
    if (kib == 0) {
      throw new LabException("process " + process + " has ended");
    }
    return kib / 1024.0;
  }
}
