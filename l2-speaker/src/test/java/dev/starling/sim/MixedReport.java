package dev.starling.sim;

import dev.starling.core.Effect;
import dev.starling.core.health.CheckVerdict;
import dev.starling.core.health.PrivateText;
import dev.starling.frr.state.FrrState;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.apps.health.CheckState;
import dev.starling.speaker.report.overview.Verdicts;
import dev.starling.status.node.ApplicationStatus;
import java.util.List;
import java.util.Map;

/**
 * What the speaker of a {@link MixedHost} reports. Of the checks it has only those that follow the
 * host's sickness.
 *
 * @param tested whether the checks have a result
 */
record MixedReport(Cluster cluster, MixedHost host, boolean tested) {
  Verdicts.Member member() {
    SimNode node = host.node();
    return new Verdicts.Member(
        node.speaker.snapshot(node.detector.leaseUntilNanos(), cluster.nowNanos()).get(),
        host.file(),
        node.speaker.diagnosis().problems(),
        bgp(),
        host.file().services().stream()
            .filter(it -> !it.checks().isEmpty())
            .map(this::check)
            .toList());
  }

  private ApplicationStatus.Check check(ServiceSettings service) {
    var state = host.sick ? CheckVerdict.State.FAILING : CheckVerdict.State.PASSING;
    return new CheckState(
            tested ? new CheckVerdict(state, 0) : CheckVerdict.UNTESTED,
            0,
            0,
            0,
            0,
            PrivateText.NONE,
            0)
        .report(service.name(), "tcp", service.checks().getFirst().penalty(), false, 0);
  }

  private BgpReport bgp() {
    if (!cluster.router.runsOn(host.index)) {
      return BgpReport.NONE;
    }
    Effect.SetRoutes request = cluster.router.request(host.index);
    String state = cluster.router.isEstablished(host.index) ? "Established" : "Active";
    var session = new FrrState.SessionState(state, 0, 0, 0, 0, "", Map.of(), Map.of());
    var sessions = Map.of(ServiceNetwork.ROUTER.text(), session);
    return new BgpReport(
        request.status(),
        request.routing(),
        new FrrState(List.of(), sessions, Map.of(), List.of(), true, 0));
  }
}
