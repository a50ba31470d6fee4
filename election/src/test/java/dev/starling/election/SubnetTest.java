package dev.starling.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubnetTest {
  @ParameterizedTest
  @CsvSource({
    "192.0.2.77, 26, 192.0.2.64, 192.0.2.127, 192.0.2.63, 192.0.2.128",
    "192.0.2.77, 32, 192.0.2.77, 192.0.2.77, 192.0.2.76, ::c000:24d",
    "192.0.2.77, 0, 0.0.0.0, 255.255.255.255, ::, ::1",
    "fd00::1, 63, fd00::, fd00::1:ffff:ffff:ffff:ffff, fcff::, fd00:0:0:2::",
    "fd00::1, 65, fd00::, fd00::7fff:ffff:ffff:ffff, fcff::, fd00::8000:0:0:0",
    "fd00::1, 128, fd00::1, fd00::1, fd00::, fd00::2",
    "fd00::1, 0, ::, ffff::, 0.0.0.0, 192.0.2.1"
  })
  void itHasItsEndsAndNothingBeyond(
      String address, int length, String first, String last, String outside, String beyond) {
    Subnet subnet = new Subnet(ServiceIp.of(address), length);
    assertThat(subnet).hasToString(first + "/" + length);
    assertThat(subnet.contains(ServiceIp.of(first))).isTrue();
    var ips = new TreeSet<>(List.of(ServiceIp.of(outside), ServiceIp.of(beyond)));
    assertThat(ips).noneMatch(subnet::contains);
    assertThat(subnet.containsAny(ips)).isFalse();
    ips.add(ServiceIp.of(last));
    assertThat(subnet.containsAny(ips)).isTrue();
  }

  @Test
  void theNetworkAndBroadcastAddressesAreUnassignable() {
    assertThat(new Subnet(ServiceIp.of("192.0.2.77"), 26).unassignable())
        .map(ServiceIp::text)
        .containsExactly("192.0.2.64", "192.0.2.127");
    assertThat(new Subnet(ServiceIp.of("2001:db8::7"), 64).unassignable())
        .map(ServiceIp::text)
        .containsExactly("2001:db8::");
    assertThat(new Subnet(ServiceIp.of("192.0.2.77"), 31).unassignable()).isEmpty();
  }
}
