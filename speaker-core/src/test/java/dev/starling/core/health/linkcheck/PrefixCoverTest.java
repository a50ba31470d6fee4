package dev.starling.core.health.linkcheck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PrefixCoverTest {
  @Test
  void thePrefixesContainTheCoveredIpsAndNoOthers() {
    var random = new SplittableRandom(1);
    for (int round = 0; round < 500; round++) {
      SortedMap<ServiceIp, Boolean> ips = new TreeMap<>();
      for (int i = random.nextInt(40); i > 0; i--) {
        String prefix =
            List.of("10.0.0.", "10.0.1.", "192.0.2.", "2001:db8::", "fd00::")
                .get(random.nextInt(5));
        ips.put(ServiceIp.of(prefix + random.nextInt(256)), random.nextBoolean());
      }
      var cover = new PrefixCover(64);
      ips.forEach(cover::add);
      SortedSet<Subnet> prefixes = cover.prefixes();

      ips.forEach(
          (ip, covered) -> assertThat(ReplyAddressCheck.contains(prefixes, ip)).isEqualTo(covered));
    }
  }

  @Test
  void aPoolNeedsOnePrefixAndTheLimitHolds() {
    var pool = new PrefixCover(64);
    var alternating = new PrefixCover(64);
    for (int i = 0; i < 256; i++) {
      pool.add(ServiceIp.of("10.0.0." + i), true);
      alternating.add(ServiceIp.of("10.0.0." + i), i % 2 == 0);
    }
    pool.add(ServiceIp.of("10.0.1.0"), false);

    assertThat(pool.prefixes()).extracting(Subnet::toString).containsExactly("10.0.0.0/24");
    assertThat(alternating.prefixes()).hasSize(64);
  }
}
