package dev.starling.kube.watch.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.watch.KubeSource;
import org.junit.jupiter.api.Test;

class HeapLimitsTest {
  /** A quarter of the heap may be the nursery's; of the rest a quarter is for plans and keys. */
  @Test
  void whatIsKnownOfAClusterFitsIntoTheHeapWithAllThatIsMadeOfIt() {
    assertThat(
            KubeSource.SERVICES_BYTES
                + KubeSource.SLICES_BYTES
                + KubeSource.NODES_BYTES
                + 3 * KubeSource.OTHERS_BYTES)
        .isLessThanOrEqualTo(HeapLimits.of64(64 * 3 / 4 * 3 / 4));
  }
}
