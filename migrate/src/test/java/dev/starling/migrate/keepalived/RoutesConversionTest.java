package dev.starling.migrate.keepalived;

import static dev.starling.migrate.keepalived.ConversionTest.instance;
import static dev.starling.migrate.keepalived.ConversionTest.options;
import static dev.starling.migrate.keepalived.ConversionTest.report;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.announce.serviceroute.ServiceRoute;
import dev.starling.migrate.keepalived.KeepalivedImport.Result;
import dev.starling.settings.config.serviceroute.ServiceRouteSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code virtual_routes} becomes. */
class RoutesConversionTest {
  private static String routes(String lines) {
    return instance("virtual_routes {; " + lines + "; }");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          default via 192.0.2.1                      | 0.0.0.0/0 via 192.0.2.1
          src 192.0.2.9 to 10.0.0.0/8 gw 192.0.2.1   | 10.0.0.0/8 via 192.0.2.1 src 192.0.2.9
          10.0.0.0/8 dev eth1 scope link table main  | 10.0.0.0/8 dev eth1
          10.0.0.1 dev eth1 metric 5 table 100       | 10.0.0.1/32 metric 5 table 100 dev eth1
          0.0.0.0/0 via 10.0.0.1 dev e onlink        | 0.0.0.0/0 via 10.0.0.1 dev e onlink
          default6 via inet6 fe80::1 dev e proto 7   | ::/0 metric 1 via fe80::1 dev e
          default via 2001:db8::1 metric 9 no_track  | ::/0 metric 9 via 2001:db8::1
          """)
  void aRouteIsConverted(String line, String route) {
    Result result = ImportCheck.hosts(routes(line), routes(line));
    assertThat(ServiceRouteSettings.of(options(result)))
        .extracting(ServiceRoute::text)
        .containsExactly(route);
    assertThat(report(result)).doesNotContain("Not carried over");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          blackhole 10.0.0.0/8                       | "blackhole" has no equivalent
          10.0.0.0/8 via 192.0.2.1 or 192.0.2.2      | "or" has no equivalent
          10.0.0.0/8 nexthop via 192.0.2.1           | "nexthop" has no equivalent
          10.0.0.0/8 via 192.0.2.1 mtu 1400          | "mtu" has no equivalent
          10.0.0.0/8 via 192.0.2.1 src 192.0.2.7     | is not an IP of this service
          10.0.0.0/8 via 192.0.2.1 table isp         | is not a whole number
          10.0.0.1/8 via 192.0.2.1                   | has host bits
          10.0.0.0/8                                 | the route has no next hop
          via 192.0.2.1                              | to is missing
          172.16.0.1/32 dev f                        | the same destination
          """)
  void aRouteThatWouldDifferIsReportedAndLeftOut(String line, String cause) {
    Result result = ImportCheck.hosts(routes("172.16.0.1 dev e; " + line));
    assertThat(ServiceRouteSettings.of(options(result))).hasSize(1);
    assertThat(report(result))
        .startsWith("Not carried over:\n  a:4: virtual_routes: ")
        .contains(cause);
  }

  @Test
  void twoInstancesShareOnlyAnIdenticalRoute() {
    String first = routes("default via 192.0.2.1");
    String second = first.replace("instance i", "instance j").replace("192.0.2.9", "192.0.2.8");

    assertThat(ImportCheck.filled(ImportCheck.hosts(first + second)).services())
        .extracting(service -> ServiceRouteSettings.of(service).size())
        .containsExactly(1, 1);
    assertThat(report(ImportCheck.hosts(first + second.replace("192.0.2.1", "192.0.2.2"))))
        .contains("the same destination");
  }

  @Test
  void theInterfaceOfARouteIsTrackedAsInKeepalived() {
    assertThat(
            ImportCheck.hosts(routes("10.0.0.1 dev eth1; 10.0.0.2 dev eth2 no_track")).settings())
        .contains("eth1/operstate", "onFailure: exclude")
        .doesNotContain("eth2/operstate");
  }

  @Test
  void aRouteThatDiffersBetweenTheHostsIsReported() {
    Result result = ImportCheck.hosts(routes("10.0.0.0/8 dev eth1"), routes("10.0.0.0/8 dev eth2"));
    assertThat(ServiceRouteSettings.of(options(result))).isEmpty();
    assertThat(report(result)).contains("a:3, b:3: virtual_routes: the hosts' files differ");
  }
}
