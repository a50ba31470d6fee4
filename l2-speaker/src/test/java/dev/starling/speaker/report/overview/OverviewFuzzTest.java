package dev.starling.speaker.report.overview;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.starling.speaker.report.overview.peers.OverviewMessages;
import dev.starling.speaker.status.cluster.LargeCluster;

class OverviewFuzzTest {
  private static final LargeCluster CLUSTER = new LargeCluster(3, 2);

  static {
    CLUSTER.routes = LargeCluster.routes(1, 3);
  }

  @FuzzTest
  void anyMessageOfAPeerLeavesAWholeOverview(byte[] payload) {
    var report = OverviewMessages.receive(payload);
    if (report != null) {
      CLUSTER.report("n2", report);
      assertThat(CLUSTER.cluster().nodes()).hasSize(3);
      assertThat(CLUSTER.ips().ips()).hasSize(4);
      assertThat(CLUSTER.simulate("n2").lostCount()).isBetween(0, 4);
    }
  }
}
