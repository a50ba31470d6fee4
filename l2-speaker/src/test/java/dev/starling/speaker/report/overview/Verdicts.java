package dev.starling.speaker.report.overview;

import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.core.step.problems.Problem;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.announce.bgp.observe.BgpFields;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.status.StatusFeatures;
import dev.starling.status.cluster.ClusterAssembler;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.NodeReport;
import dev.starling.status.cluster.PeerReport;
import dev.starling.status.cluster.RoutedIps;
import dev.starling.status.cluster.Verdict;
import dev.starling.status.json.FeatureFields;
import dev.starling.status.json.Json;
import dev.starling.status.node.ApplicationStatus;
import dev.starling.status.node.GroupStatus;
import dev.starling.status.node.NodeStatus;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Gives a simulation the verdict of {@code starling status}, from the members' real reports. */
public final class Verdicts {
  private static final GroupStatus MEMBERSHIP = Json.empty(GroupStatus.class);

  /** What a running speaker knows. */
  public record Member(
      ElectionSnapshot election,
      SpeakerSettings config,
      List<Problem> problems,
      BgpReport bgp,
      List<ApplicationStatus.Check> checks) {
    private OwnReport report() {
      return new OwnReport(Instant.EPOCH, () -> config, () -> bgp);
    }
  }

  private Verdicts() {}

  /**
   * Returns the verdict of {@code asked}, which hears from those of {@code running} in its view.
   */
  public static Verdict of(Member asked, List<Member> running) {
    Map<String, PeerReport> reports = new HashMap<>();
    for (Member each : running) {
      NodeStatus status =
          new StatusAssembler(each.election.status())
              .problems(each.problems)
              .applications(new ApplicationStatus(each.checks, List.of()))
              .bgp(BgpFields.of(each.bgp))
              .build();
      var report = new NodeReport.Stamped(each.report().of(status, each.election), 0, 0);
      reports.put(each.config.node(), new PeerReport(report, 0, 0L));
    }
    reports.keySet().retainAll(asked.election.facts().keySet());
    RoutedIps routes = asked.report().routes();
    return ClusterStatus.of(
            new ClusterAssembler(StatusFeatures.ALL)
                .assemble(
                    asked.election,
                    MEMBERSHIP,
                    List.of(),
                    FeatureFields.NONE,
                    reports,
                    routes,
                    List.of(),
                    Instant.EPOCH),
            /* awaitsHistory= */ false,
            0)
        .verdict();
  }
}
