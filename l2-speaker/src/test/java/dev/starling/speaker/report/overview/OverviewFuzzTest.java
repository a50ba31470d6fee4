package dev.starling.speaker.report.overview;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.starling.speaker.report.overview.peers.OverviewMessages;
import dev.starling.speaker.report.overview.peers.PeerReport;
import dev.starling.speaker.status.json.JsonTree;

class OverviewFuzzTest {
  private static final LargeCluster CLUSTER = new LargeCluster(3, 2);

  static {
    CLUSTER.routes = LargeCluster.routes(1, 3);
  }

  @FuzzTest
  void anyMessageOfAPeerLeavesAWholeOverview(byte[] payload) {
    JsonTree report = OverviewMessages.receive(payload);
    if (report != null) {
      CLUSTER.reports.put("n2", new PeerReport(report, 1, null));
      assertThat(CLUSTER.cluster().objects("nodes")).hasSize(3);
      assertThat(CLUSTER.ips("").objects("ips")).hasSize(4);
      assertThat(CLUSTER.simulate("down=n2").whole("lostCount")).isBetween(0L, 4L);
    }
  }
}
