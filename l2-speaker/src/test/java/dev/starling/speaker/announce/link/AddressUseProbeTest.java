package dev.starling.speaker.announce.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressUseProbeTest {
  @ParameterizedTest
  @CsvSource({
    "192.0.2.127, 192.0.2.128, 24",
    "192.0.2.1, 192.0.2.2, 28",
    "2001:db8::1, 2001:db8::2, 64"
  })
  void aProxyUsesNoAddressAndHidesNoHost(String used, String free, int length) {
    ServiceIp printer = ServiceIp.of(used);
    var subnet = new Subnet(printer, length);
    Function<ServiceIp, Set<String>> answers =
        ip -> ip.equals(printer) ? Set.of("a proxy", "printer") : Set.of("a proxy");

    var hosts =
        AddressUseProbe.withoutProxies(
            Map.of(printer, subnet, ServiceIp.of(free), subnet),
            asked ->
                asked.stream()
                    .filter(subnet::contains)
                    .collect(Collectors.toMap(ip -> ip, answers)));

    assertThat(hosts).isEqualTo(Map.of(printer, "printer"));
  }

  @ParameterizedTest
  @ValueSource(ints = {24, 31})
  void aHostWithSeveralAddressesIsNoProxy(int length) {
    ServiceIp one = ServiceIp.of("192.0.2.10");
    ServiceIp two = ServiceIp.of("192.0.2.11");
    var subnet = new Subnet(one, length);

    var hosts =
        AddressUseProbe.withoutProxies(
            Map.of(one, subnet, two, subnet),
            _ -> Map.of(one, Set.of("host"), two, Set.of("host")));

    assertThat(hosts).containsOnlyKeys(one, two);
  }
}
