package dev.starling.settings.config.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.FeatureRows;
import dev.starling.settings.config.Surroundings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewayConfigTest {
  static final String SERVICE =
      "peers: [{name: n2, address: 10.0.0.2}]\nservices: [{name: a, ips: 10.2.0.80, gateway: %s}]";
  static final String POOL =
      "kubernetes: {namespace: a, pools: [{name: p,"
          + " addresses: [10.2.0.80/28, 'fd02::80/124'], gateway: %s}]}";

  private static ConfigFile.Reading parse(String yaml) {
    return ConfigFile.read(
        "node: n1\nbind: 10.0.0.1\nkeyFile: key\n" + yaml, Surroundings.named("n1"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.2.0.80            | is an IP of this service
          fd02::1              | is IPv6, but no IP of this service is
          [10.2.0.1, 10.2.0.2] | is a second IPv4 gateway
          router               | is not an IP address
          0.0.0.0              | is an unspecified address
          """)
  void aBadGatewayIsRefusedWithItsCause(String value, String cause) {

    assertThat(parse(SERVICE.formatted(value)).toString()).contains(cause);
  }

  @Test
  void aPoolMustNotContainItsGateway() {
    assertThat(parse(POOL.formatted("10.2.0.81")).toString()).contains("is an IP of this pool");
  }

  @Test
  void everySettingIsInTheFullFile() {
    FeatureRows.assertAllUsed(new GatewaySettingsFeature(), SERVICE + POOL);
  }
}
