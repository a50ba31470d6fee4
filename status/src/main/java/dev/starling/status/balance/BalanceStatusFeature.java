package dev.starling.status.balance;

import dev.starling.core.connections.balance.buckets.BalancedIps;
import dev.starling.core.pipeline.explain.Diagnosis;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.status.cluster.FeatureOverview;
import dev.starling.status.feature.StatusFeature;
import dev.starling.status.node.NodeStatus;
import dev.starling.status.node.SortedIps;
import dev.starling.status.why.IpFacts;
import dev.starling.status.why.IpQuestion;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Shows which nodes share the flows of each balanced IP. Every speaker computes the shares, but
 * only those of the node that receives the IP's packets are in force. That node therefore sends
 * them in its report and in its answer to {@code why}, and the speaker that was asked prefers them
 * to its own.
 */
public final class BalanceStatusFeature implements StatusFeature {
  /** What the divisions of all IPs may take of one answer to a peer. */
  private static final int DIVISIONS_BYTES = 16_000;

  @Override
  public Record nodeFields(String node, Diagnosis diagnosis) {
    return new BalanceFields.OfNode(BalanceReport.of(node, BalancedIps.in(diagnosis.features())));
  }

  @Override
  public Record reportFields(NodeStatus status, ElectionSnapshot election) {
    return new BalanceFields.OfReport(DivisionReport.of(status, election));
  }

  @Override
  public FeatureOverview overview(FeatureOverview.Sources sources) {
    return new ShareTable(sources);
  }

  @Override
  public @Nullable Record facts(IpQuestion question) {
    if (!question.whole() && !question.receives()) {
      return null;
    }
    BalancedIp balanced =
        SortedIps.find(BalanceFields.in(question.node()), BalancedIp::ip, question.ip());
    if (balanced == null) {
      return null;
    }
    Division division = Division.of(balanced);
    boolean fits = question.whole() || division.bytes() <= DIVISIONS_BYTES / question.ipCount();
    return fits ? new BalanceFields.OfAnswer(division) : null;
  }

  @Override
  public @Nullable Servers servers(
      String ip, String self, List<String> receivers, Map<String, IpFacts> facts) {
    return ShareExplainer.of(ip, self, receivers, facts);
  }
}
