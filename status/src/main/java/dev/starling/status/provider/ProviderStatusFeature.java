package dev.starling.status.provider;

import dev.starling.core.announce.provider.PendingRoute;
import dev.starling.core.announce.provider.PendingRoutes;
import dev.starling.core.announce.provider.ProviderProblem;
import dev.starling.core.announce.provider.RouteCommand;
import dev.starling.core.json.JsonField;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.core.step.problems.Problem;
import dev.starling.election.ServiceIp;
import dev.starling.status.cluster.FeatureOverview;
import dev.starling.status.cluster.NodeReport;
import dev.starling.status.feature.StatusFeature;
import dev.starling.status.node.NodeStatus;
import dev.starling.status.why.IpFacts;
import dev.starling.status.why.IpQuestion;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Judges and explains the IPs that a provider routes. No node answers ARP for such an IP: its owner
 * runs {@code routeCommand}, and only that command's success brings the traffic. So the IP may have
 * an owner and still be unreachable, and it stays reachable while the owner's speaker restarts.
 */
public final class ProviderStatusFeature implements StatusFeature {
  /** A member's facts about an IP; {@code provider} is null unless a provider routes it. */
  record Facts(@JsonField.After("conflict") @JsonField.OmitNull @Nullable Route provider) {}

  /** What the owner knows of the provider's route. The texts are empty if it has no problem. */
  record Route(boolean served, String problem, String remedy) {}

  @Override
  public Set<ServiceIp> unreachable(ElectionSnapshot election) {
    return pending(election).stream()
        .filter(PendingRoute::unserved)
        .map(PendingRoute::ip)
        .collect(Collectors.toSet());
  }

  @Override
  public FeatureOverview overview(FeatureOverview.Sources sources) {
    return new FeatureOverview() {
      /* The owner's report has the details, but may arrive after the election. */
      @Override
      public List<Unreported> unreported() {
        return pending(sources.election()).stream()
            .filter(route -> !reportsRoute(sources.reports().get(route.owner())))
            .map(route -> new Unreported(route.owner(), route.problem("")))
            .toList();
      }
    };
  }

  private static List<PendingRoute> pending(ElectionSnapshot election) {
    return PendingRoutes.in(election.features());
  }

  private static boolean reportsRoute(@Nullable NodeReport report) {
    return report != null
        && report.problems().stream().anyMatch(ProviderProblem::isUnconfirmedRoute);
  }

  @Override
  public @Nullable Record facts(IpQuestion question) {
    NodeStatus.Ip ip = question.elected();
    if (ip == null || !ip.links().contains(RouteCommand.DELIVERY)) {
      return null;
    }
    return new Facts(
        question
            .problem(ProviderProblem::isUnconfirmedRoute)
            .map(ProviderStatusFeature::troubled)
            .orElse(new Route(ip.answering(), "", "")));
  }

  private static Route troubled(Problem problem) {
    boolean served = problem.is(ProviderProblem.PROVIDER_PENDING);
    return new Route(served, IpQuestion.cut(problem.message()), problem.remedy());
  }

  @Override
  public @Nullable Delivery delivery(String owner, IpFacts ofOwner) {
    Route route = ofOwner.features().get(Facts.class).provider();
    if (route == null) {
      return null;
    }
    if (!route.problem().isEmpty()) {
      return new Delivery(route.served(), route.problem(), route.remedy());
    }
    String success = owner + " owns " + ofOwner.ip() + ", and its routeCommand has succeeded.";
    return route.served() ? new Delivery(/* arrives= */ true, success, /* remedy= */ null) : null;
  }

  @Override
  public @Nullable String keptInRestart(IpFacts ofAnyMember) {
    return ofAnyMember.features().get(Facts.class).provider() == null
        ? null
        : "the provider's route";
  }
}
