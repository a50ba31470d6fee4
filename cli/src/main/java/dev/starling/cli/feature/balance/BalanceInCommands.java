package dev.starling.cli.feature.balance;

import dev.starling.cli.doctor.rules.Capability;
import dev.starling.cli.doctor.rules.Finding;
import dev.starling.cli.doctor.rules.SpeakerView;
import dev.starling.cli.doctor.rules.Topic;
import dev.starling.cli.drain.FeatureDrain;
import dev.starling.cli.feature.CommandFeature;
import dev.starling.cli.status.FeatureOutput;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.balance.BalanceSettings;
import dev.starling.status.balance.BalanceFields;
import java.util.List;
import java.util.Map;

/**
 * Adds to the commands the setting {@code balance}, which divides the flows of an IP among several
 * nodes.
 */
public final class BalanceInCommands implements CommandFeature {

  @Override
  public FeatureOutput output() {
    return new BalanceOutput();
  }

  @Override
  public FeatureDrain drain() {
    return new ShareDrain();
  }

  @Override
  public List<String> trafficSummary(SpeakerSettings config) {
    return BalanceSummary.lines(config);
  }

  @Override
  public List<String> warnings(SpeakerSettings config) {
    return BalanceSummary.warnings(config);
  }

  @Override
  public void addCapabilities(
      SpeakerSettings config, List<ServiceSettings> services, Map<Capability, String> needed) {
    if (BalanceSettings.coversLocalServices(config.kubernetes())
        || services.stream().anyMatch(each -> BalanceSettings.of(each) != null)) {
      needed.put(Capability.NET_ADMIN, "the setting balance");
    }
  }

  @Override
  public List<Finding> connectionFindings(SpeakerView view) {
    Integer shares = BalanceFields.in(view.self());
    return shares == null ? List.of() : List.of(ofShares(view.node(), shares));
  }

  /** A node without a share may be drained, or have no weight, so that is no warning. */
  private static Finding ofShares(String node, int ips) {
    return ips == 0
        ? Topic.CONNECTIONS.skipped(node + " has no share of a balanced IP; see 'starling why IP'.")
        : Topic.CONNECTIONS.pass(
            node + " has a share of " + ips + (ips == 1 ? " balanced IP." : " balanced IPs."));
  }
}
