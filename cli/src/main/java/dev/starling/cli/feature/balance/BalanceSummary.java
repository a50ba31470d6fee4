package dev.starling.cli.feature.balance;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.balance.BalanceSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What {@code starling check} prints about the setting {@code balance}. */
final class BalanceSummary {
  private BalanceSummary() {}

  static List<String> lines(SpeakerSettings config) {
    List<String> lines = new ArrayList<>();
    if (BalanceSettings.coversLocalServices(config.kubernetes())) {
      lines.add(
          "balance, by default: Services with externalTrafficPolicy Local"
              + (config.connections().drains() ? "" : "; implies a drain"));
    }
    for (ServiceSettings service : config.services()) {
      BalanceSettings balance = BalanceSettings.of(service);
      if (balance != null) {
        lines.add(
            "balance of "
                + service.name()
                + ": "
                + division(balance.group(), nodes(config, service))
                + implied(service, balance));
      }
    }
    return lines;
  }

  /** Finds balanced services that are valid, but may lose flows or divide none. */
  static List<String> warnings(SpeakerSettings config) {
    List<String> warnings = new ArrayList<>();
    for (int i = 0; i < config.services().size(); i++) {
      ServiceSettings service = config.services().get(i);
      BalanceSettings balance = BalanceSettings.of(service);
      if (balance == null) {
        continue;
      }
      String path = "services[" + i + "].balance: ";
      long serving =
          nodes(config, service).stream().filter(it -> balance.group().weightOf(it) > 0).count();
      if (serving > Balance.NODES_MAX) {
        warnings.add(
            path + "only " + Balance.NODES_MAX + " of its " + serving + " nodes serve at a time");
      }
      if (service.checks().isEmpty()) {
        warnings.add(
            path
                + "without checks, a node gets new flows even while its application is down; add a"
                + " check such as {tcp: \"bind:80\"}");
      }
      if (service.address() == AddressMode.NONE) {
        warnings.add(
            path + "with address: none, every node must accept the IPs, not only their owner");
      }
    }
    return warnings;
  }

  private static List<String> nodes(SpeakerSettings config, ServiceSettings service) {
    return Stream.concat(
            Stream.of(config.node()), config.peers().stream().map(SpeakerSettings.Peer::name))
        .filter(service::allows)
        .sorted()
        .toList();
  }

  private static String division(Balance.Group group, List<String> nodes) {
    String ports = group.ports().stream().map(Balance.Port::text).collect(Collectors.joining(" "));
    String weights =
        nodes.stream().map(it -> it + "=" + group.weightOf(it)).collect(Collectors.joining(" "));
    return (ports.isEmpty() ? "all ports" : ports)
        + (group.byClient() ? ", by client, " : ", by flow, ")
        + (group.weights().isEmpty() ? "equal weights" : "weights " + weights);
  }

  private static String implied(ServiceSettings service, BalanceSettings balance) {
    List<String> implied = new ArrayList<>();
    if (balance.impliesAddress()) {
      implied.add("address: owner (on every serving host)");
    }
    if (balance.impliesDrain()) {
      implied.add("connections.drain: " + service.connections().drainText());
    }
    return implied.isEmpty() ? "" : "; implies " + String.join(" and ", implied);
  }
}
