package dev.starling.settings.config.provider;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ServicePlan;
import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.announce.provider.RouteCommand;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.settings.ServiceFiles;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.FeatureRows;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.plan.FilePlan;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProviderConfigTest {
  static final String FULL =
      "announce: [provider], routeCommand: [/bin/route, x], commandTimeout: 2m";

  @Test
  void theOwnerHasTheAddressAndInheritsNoConnectionSettings() {
    SpeakerSettings config =
        Objects.requireNonNull(
            read("connections: {drain: 5m, reset: true}\n"
                    + ServiceFiles.text(ServiceFiles.web(FULL)))
                .config());
    ServiceSettings service = config.services().getFirst();
    assertThat(service.address()).isEqualTo(AddressMode.OWNER);
    assertThat(service.connections().isOn()).isFalse();
    assertThat(config.bgp().enabled()).isFalse();
    assertThat(ProviderSettings.routeCommands(config).commands().values())
        .containsExactly(
            new RouteCommand("web", List.of("/bin/route", "x"), null, Duration.ofMinutes(2)));
  }

  @Test
  void theProviderIsNoLinkOfThePlanButTheStatusListsItAsOne() {
    String file = ServiceFiles.text(ServiceFiles.web(FULL + ", interfaces: [eth1]"));
    var plan = FilePlan.of(Objects.requireNonNull(read(file).config()), Peering.NONE).plan();
    ServicePlan service = plan.services().getFirst();

    assertThat(service.isDelivered()).isTrue();
    assertThat(plan.links()).containsExactly("eth1");
    assertThat(service.asPublished(service.linksOf("n1"))).containsExactly("eth1", "provider/api");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          announce: [provider]                        | has no routeCommand
          routeCommand: [a]                           | no effect without announce: [provider]
          announce: [l2, provider], routeCommand: [a] | combines provider with another method
          announce: [providr], routeCommand: [a]      | did you mean provider?
          onClaym: [a], commandTimeout: 2m            | did you mean services[0].onClaim?
          routeComand: [a], commandTimeout: 2m        | did you mean services[0].routeCommand?
          FULL, balance: true                         | balance: cannot apply
          FULL, connections: {drain: 1m}              | connections: cannot apply
          FULL, connections: {reset: true}            | connections: cannot apply
          FULL, address: link                         | give address: owner
          FULL, bgp: {ownerOnly: true}                | announce has only provider
          """)
  void aCombinationThatCannotWorkHasOneFault(String settings, String fault) {
    assertThat(faults(ServiceFiles.web(settings.replace("FULL", FULL))))
        .singleElement()
        .asString()
        .contains(fault);
  }

  @Test
  void theIpsAreRoutableAndFew() {
    String service = "{name: web, ips: %s, " + FULL + "}";
    var many = IntStream.rangeClosed(1, 65).mapToObj(i -> "10.0.0." + i).toList();
    assertThat(faults(service.formatted(many))).anyMatch(it -> it.contains("at most 64"));
    assertThat(faults(service.formatted("['fe80::1']")))
        .anyMatch(it -> it.contains("routers do not forward"));
  }

  private static List<String> faults(String service) {
    return read(ServiceFiles.text(service)).faults().stream().map(it -> it.text("f")).toList();
  }

  private static ConfigFile.Reading read(String text) {
    return ConfigFile.read(text.getBytes(StandardCharsets.UTF_8), Surroundings.named("n1"));
  }

  @Test
  void everySettingIsInTheFullFile() {
    FeatureRows.assertAllUsed(new ProviderSettingsFeature(), FULL);
  }
}
