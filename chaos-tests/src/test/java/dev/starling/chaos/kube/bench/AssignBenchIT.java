package dev.starling.chaos.kube.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.kube.KubeTools;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The whole benchmark with small numbers. */
@Tag("long")
@Tag("scale")
class AssignBenchIT {
  @Test
  void everyRowIsMeasuredForBothProducts() throws IOException {
    KubeTools tools = KubeNeeds.assumeMetalLb();
    Needs.lab();
    AssignBench.Sizes sizes = new AssignBench.Sizes(3, 10, 6, 20);
    AssignResults results = new AssignResults(sizes, System.out::println);

    new AssignBench(tools, new MetalLbBalancer(), sizes, results).run();
    new AssignBench(tools, new StarlingBalancer(), sizes, results).run();

    assertThat(results.table(List.of("Starling", "MetalLB"))).doesNotContain("not measured");
    assertThat(results.table(List.of("Starling")))
        .contains(" create leases")
        .containsPattern("watches only \\| \\d+ get /livez \\|");
  }
}
