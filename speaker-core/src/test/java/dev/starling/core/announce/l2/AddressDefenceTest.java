package dev.starling.core.announce.l2;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Event;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressDefenceTest {
  private static final List<ServiceIp> IPS =
      IntStream.range(1, 1500)
          .mapToObj(i -> ServiceIp.of("10.0." + i / 250 + "." + i % 250))
          .toList();
  private static final long STEP = AddressDefence.INTERVAL_NANOS / 100;

  /** Claims at random, few and far too many: who is told of the deadline misses nothing. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  @Tag("exhaustive")
  void eachIsDefendedOnceInAnIntervalAndOnceMoreAfterTheLastClaim(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int many = seed % 2 == 0 ? 5 : IPS.size();
    AddressDefence defences = new AddressDefence();
    Map<ServiceIp, Long> defended = new HashMap<>();
    Map<ServiceIp, Long> owing = new HashMap<>();
    long now = random.nextLong();
    for (int step = 0; step < 20_000; step++) {
      now += random.nextLong(STEP);
      // A loop that is late may hear of a claim before it looks what is pending.
      if (seed < 5 || random.nextInt(3) == 0) {
        boolean isDue = Instants.hasCome(defences.deadlineNanos(), now);
        List<ServiceIp> pending = ips(defences.pollDue(now));
        assertThat(pending.isEmpty()).isEqualTo(!isDue);
        for (ServiceIp ip : pending) {
          defend(defended, owing, ip, now);
        }
      }
      ServiceIp ip = IPS.get(random.nextInt(many));
      if (defences.claimed(claim(ip), now)) {
        defend(defended, owing, ip, now);
        owing.put(ip, now);
      } else if (defended.containsKey(ip)
          && now - time(defended, ip) < AddressDefence.INTERVAL_NANOS) {
        owing.putIfAbsent(ip, now);
      }
    }
    assertThat(ips(defences.pollDue(now + AddressDefence.INTERVAL_NANOS)))
        .containsExactlyInAnyOrderElementsOf(owing.keySet());
    assertThat(defences.deadlineNanos()).isEqualTo(Instants.NEVER);
  }

  private static void defend(
      Map<ServiceIp, Long> defended, Map<ServiceIp, Long> owing, ServiceIp ip, long now) {
    if (defended.containsKey(ip)) {
      assertThat(now - time(defended, ip)).isGreaterThanOrEqualTo(AddressDefence.INTERVAL_NANOS);
    }
    defended.put(ip, now);
    owing.remove(ip);
  }

  private static long time(Map<ServiceIp, Long> times, ServiceIp ip) {
    return times.getOrDefault(ip, 0L);
  }

  private static Event.ForeignClaim claim(ServiceIp ip) {
    return new Event.ForeignClaim(ip, "eth0", "02:00:00:00:00:09", true);
  }

  private static List<ServiceIp> ips(List<AddressDefence.Pending> pending) {
    return pending.stream().map(each -> each.claim().ip()).toList();
  }
}
