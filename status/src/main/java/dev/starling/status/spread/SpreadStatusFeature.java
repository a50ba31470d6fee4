package dev.starling.status.spread;

import dev.starling.core.json.JsonField;
import dev.starling.core.ownership.OwnerTable;
import dev.starling.core.pipeline.explain.RankingReasons;
import dev.starling.status.cluster.ClusterStatus;
import dev.starling.status.cluster.FeatureForecast;
import dev.starling.status.cluster.FeatureOverview;
import dev.starling.status.feature.StatusFeature;
import dev.starling.status.why.IpFacts;
import dev.starling.status.why.IpQuestion;
import dev.starling.status.why.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Explains the owners that {@code spread: even} has chosen. Without it, {@code why} would credit a
 * placement rule with a choice that the counts of IPs have made.
 */
public final class SpreadStatusFeature implements StatusFeature {
  private static final String EVEN = "even";

  /** The field of {@code /api/cluster}. */
  record OfCluster(@JsonField.OmitNull @Nullable String spread) {}

  /** A member's facts; {@code spread} is null unless the spread has chosen it among equals. */
  record Facts(@JsonField.After("byHash") @JsonField.OmitNull @Nullable Counts spread) {}

  /** The IPs of the node, and the fewest and the most of any candidate. */
  record Counts(int owned, int least, int most) {}

  /** Whether all members of the cluster have {@code spread: even}. */
  public static boolean isEven(ClusterStatus cluster) {
    return EVEN.equals(cluster.features().get(OfCluster.class).spread());
  }

  @Override
  public FeatureOverview overview(FeatureOverview.Sources sources) {
    return sources.election().allMembersAllot() ? new EvenOverview() : FeatureOverview.NONE;
  }

  private static final class EvenOverview implements FeatureOverview {
    @Override
    public Record clusterFields() {
      return new OfCluster(EVEN);
    }

    @Override
    public FeatureForecast forecast(FeatureForecast.Scenario scenario) {
      return new FeatureForecast() {
        @Override
        public List<String> choiceOfOwners() {
          return List.of(
              "With spread: even, each IP goes to the standby that was chosen for it."
                  + (scenario.down().size() > 1
                      ? " That choice covers one node at a time, so a rebalancing may follow."
                      : ""));
        }
      };
    }
  }

  @Override
  public @Nullable Record facts(IpQuestion question) {
    String self = question.node().node();
    OwnerTable.Outcome outcome = question.outcome();
    List<String> candidates =
        question.elected() == null ? List.of() : question.elected().candidates();
    if (outcome == null || candidates.indexOf(self) != 0) {
      return null;
    }
    RankingReasons reasons = RankingReasons.of(outcome, question.ip());
    if (reasons == null || reasons.decider(candidates) != RankingReasons.Decider.ALLOTMENT) {
      return null;
    }
    Map<String, Integer> owned = new HashMap<>();
    outcome.owners().values().forEach(owner -> owned.merge(owner, 1, Integer::sum));
    var all = candidates.stream().mapToInt(name -> owned.getOrDefault(name, 0)).summaryStatistics();
    return new Facts(new Counts(owned.getOrDefault(self, 0), all.getMin(), all.getMax()));
  }

  @Override
  public @Nullable Reason delay(String code) {
    return code.equals("SPREADING")
        ? new Reason(
            "it is new, and the even spread is choosing its owner", "Ask again in a few seconds.")
        : null;
  }

  @Override
  public @Nullable String victory(IpFacts ofOwner, int candidateCount) {
    Counts counts = ofOwner.features().get(Facts.class).spread();
    if (counts == null) {
      return null;
    }
    return "spread: even gives it %s of the IPs; the %s candidates have %s each%s"
        .formatted(
            counts.owned(),
            candidateCount,
            counts.least() == counts.most()
                ? counts.most()
                : counts.least() + " to " + counts.most(),
            counts.most() > counts.least() + 1
                ? ". Health, prefer and failback come before the spread, and IPs that stay"
                    + " together count as one"
                : "");
  }
}
