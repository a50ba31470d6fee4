package dev.starling.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.node.NodeStatus;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnknownNamesTest {
  private static final String STATUS =
      "{'node':'n1','view':{'members':[{'node':'n1'}]},'ips':[{'service':'a/web a/mail'}]}";

  @Test
  void anUnknownNameComesWithTheSimilarOrKnownOnes() throws IOException {
    assertThat(find("wbe", "", STATUS)).contains("'wbe'; similar names: a/web;");
    assertThat(find("other", "", STATUS)).contains("known names: a/mail, a/web;");
    assertThat(find("", "n9", STATUS))
        .isEqualTo("--node: n1 knows no node 'n9'; similar names: n1, n2");
    assertThat(find("web", "", "{'node':'n1'}")).contains("n1 is still starting");
  }

  @Test
  void aNodeThatIsDownAndAShortNameAreKnown() throws IOException {
    assertThat(find("svc/web", "n2", STATUS)).isEmpty();
    assertThat(find("", "", STATUS)).isEmpty();
  }

  private static String find(String service, String node, String status) throws IOException {
    var expected = List.of(StatusCheck.parsed("{'name':'n2'}", ClusterStatus.Node.class).value());
    NodeStatus read = StatusCheck.parsed(status, NodeStatus.class).value();
    return UnknownNames.find(new StatusFilter(service, node, false), read, () -> expected);
  }
}
