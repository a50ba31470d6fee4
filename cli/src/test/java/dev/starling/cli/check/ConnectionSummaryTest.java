package dev.starling.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.settings.Configs;
import dev.starling.settings.ServiceFiles;
import org.junit.jupiter.api.Test;

class ConnectionSummaryTest {
  private static final String TOP = "connections: {drain: 5m, reset: true}\n";

  @Test
  void eachServiceSaysWhatAppliesAndWhyNot() {
    String file =
        ServiceFiles.text(
            ServiceFiles.web("address: owner"), "{name: db, ips: [10.0.0.81], policy: unique}");
    assertThat(ConnectionSummary.lines(Configs.extended(file))).isEmpty();
    assertThat(ConnectionSummary.lines(Configs.extended(file + TOP)))
        .containsExactly(
            "connections of web: drain 5m, reset",
            "connections of db: no drain, reset"
                + " (policy: unique forbids that two nodes serve at once)");
  }

  @Test
  void withKubernetesItIsTheDefault() {
    String file = "bind: 192.0.2.1\nkeyFile: key\nkubernetes: {namespace: lb}\n";
    assertThat(ConnectionSummary.lines(Configs.extended(file + TOP)))
        .containsExactly("connections, by default: drain 5m, reset");
  }
}
