package dev.starling.speaker.announce.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SolicitedAddressesTest {
  private static final ServiceIp ONE = ServiceIp.of("2001:db8::1");
  private static final ServiceIp TWO = ServiceIp.of("2001:db8::2");

  @Test
  void whatIsGivenAwayIsHeardForAWhileYet() {
    long[] now = {Long.MAX_VALUE - 5};
    var solicited = new SolicitedAddresses(() -> now[0]);
    assertThat(solicited.of("eth0", set(ONE, TWO))).containsExactly(ONE, TWO);
    now[0] += SolicitedAddresses.LINGER_NANOS - 1;
    assertThat(solicited.of("eth0", set(TWO))).containsExactly(ONE, TWO);
    assertThat(solicited.of("eth1", set(TWO))).containsExactly(TWO);
    now[0]++;
    assertThat(solicited.of("eth0", set(TWO))).containsExactly(TWO);
    solicited.forget("eth0");
    assertThat(solicited.of("eth0", set())).isEmpty();
  }

  private static SortedSet<ServiceIp> set(ServiceIp... ips) {
    return new TreeSet<>(List.of(ips));
  }
}
