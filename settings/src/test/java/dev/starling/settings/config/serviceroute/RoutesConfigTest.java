package dev.starling.settings.config.serviceroute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.announce.serviceroute.ServiceRoute;
import dev.starling.core.announce.serviceroute.ServiceRoutePlan;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.settings.Configs;
import dev.starling.settings.ServiceFiles;
import dev.starling.settings.config.ConfigFile;
import dev.starling.settings.config.FeatureRows;
import dev.starling.settings.config.Surroundings;
import dev.starling.settings.plan.FilePlan;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoutesConfigTest {
  static final String FULL =
      """
      routes: [{to: 10.1.0.0/16, via: 10.9.0.1, interface: eth0, source: 10.0.0.80,
        metric: 4294967295, table: 1000, onLink: true}]
      """;

  private static String file(String routes) {
    return ServiceFiles.text(
        "{name: web, ips: [10.0.0.80, 'fd00::80'], together: true, address: owner, %s}"
            .formatted(routes));
  }

  private static List<ServiceRoute> routes(String routes) {
    return ServiceRoutePlan.routesOf(FilePlan.of(Configs.extended(file(routes)), Peering.NONE));
  }

  private static List<String> faults(String text) {
    return ConfigFile.read(text, Surroundings.named("n1")).faults().stream()
        .map(fault -> fault.text("f"))
        .toList();
  }

  @Test
  void everyKeyReachesThePlan() {
    assertThat(routes(FULL.replace("\n", " ")))
        .extracting(ServiceRoute::text)
        .containsExactly(
            "10.1.0.0/16 metric 4294967295 table 1000 via 10.9.0.1 dev eth0 src 10.0.0.80 onlink");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          to: default, via: 10.0.0.1                 | 0.0.0.0/1 metric 946 via 10.0.0.1 | false
          to: default, via: 'fd00::1'                | ::/0 metric 1 via fd00::1     | true
          to: 10.1.0.5, interface: e, table: main    | 10.1.0.5/32 dev e             | false
          to: default, interface: e, source: 10.0.0.80 | \
            0.0.0.0/1 metric 946 dev e src 10.0.0.80 | true
          """)
  void aRouteGetsItsDefaults(String keys, String text, boolean expires) {
    ServiceRoute route = routes("routes: [{" + keys + "}]").getFirst();
    assertThat(route.text()).isEqualTo(text);
    assertThat(route.expires()).isEqualTo(expires);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {via: 10.0.0.1}                                   | to: is missing
          {to: default}                                     | may mean either family
          {to: 10.1.0.0/16}                                 | has no next hop
          {to: 10.1.0.1/16, interface: e}                   | write 10.1.0.0/16
          {to: 10.1.0.0/33, interface: e}                   | is not a destination
          {to: '::ffff:10.1.0.0/8', interface: e}           | is not a destination
          {to: 10.1.0.0/16, via: 'fd00::1'}                 | address family
          {to: default, via: 10.0.0.1, source: 'fd00::80'}  | address family
          {to: default, via: 10.0.0.80}                     | is an IP of this service
          {to: default, via: 10.0.0.1, source: 10.0.0.81}   | is not an IP of this service
          {to: default, via: 'fe80::1'}                     | give its link
          {to: default, via: 10.0.0.1, onLink: true}        | needs via and interface
          {to: default, via: 'fd00::1', metric: 0}          | means 1024
          {to: default, via: 10.0.0.1, table: 255}          | local addresses
          {to: default, via: 10.0.0.1, table: isp}          | is not a whole number
          {to: 10.1.0.1, interface: e}, {to: 10.1.0.1/32, interface: f} | another metric
          default via 10.0.0.1                              | give a section, such as {to:
          """)
  void aRouteThatCannotWorkIsRefused(String route, String fault) {
    assertThat(faults(file("routes: [" + route + "]"))).singleElement().asString().contains(fault);
  }

  @Test
  void routesNeedAManagedAddressAndOneOwner() {
    String good = file("routes: [{to: default, via: 10.0.0.1}]");
    assertThat(faults(good.replace("address: owner", "address: none")))
        .singleElement()
        .asString()
        .contains("routes: needs a managed address");
    assertThat(faults(good.replace("together: true,", "")))
        .singleElement()
        .asString()
        .contains("together: true");
    String routed =
        ServiceFiles.text(
                ServiceFiles.web(
                    "address: healthy, announce: bgp, routes: [{to: default, via: 10.0.0.1}]"))
            + "bgp: {localAs: 65001, peers: [{address: 10.0.0.1, as: 65000}]}";
    assertThat(faults(routed)).anyMatch(fault -> fault.contains("routes: needs an owner"));
  }

  @Test
  void servicesShareOnlyAnIdenticalRoute() {
    String a = "{name: a, ips: 10.0.0.81, address: owner, routes: [{to: default, via: 10.0.0.1}]}";
    String b = a.replace("a, ips: 10.0.0.81", "b, ips: 10.0.0.82");

    assertThat(faults(ServiceFiles.text(a, b))).isEmpty();
    assertThat(faults(ServiceFiles.text(a, b.replace("10.0.0.1", "10.0.0.2"))))
        .singleElement()
        .asString()
        .contains("only an identical route");
  }

  @Test
  void aFileHasALimitOfRoutes() {
    String[] services =
        IntStream.range(1, 3)
            .mapToObj(
                n ->
                    IntStream.range(0, 129)
                        .mapToObj(i -> "{to: 10." + n + ".0." + i + ", interface: e}")
                        .collect(
                            Collectors.joining(
                                ", ",
                                "{name: s"
                                    + n
                                    + ", ips: 10.0.0."
                                    + n
                                    + ", address: owner, routes: [",
                                "]}")))
            .toArray(String[]::new);
    assertThat(faults(ServiceFiles.text(services)))
        .singleElement()
        .asString()
        .contains("at most 256");
  }

  @Test
  void everySettingIsInTheFullFile() {
    FeatureRows.assertAllUsed(new ServiceRouteSettingsFeature(), FULL);
  }
}
