package dev.starling.core.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.FlightRecord;
import dev.starling.core.FlightRecord.Cause;
import dev.starling.election.ServiceIp;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailoverTrackerTest {
  private static final ServiceIp IP = ServiceIp.of("10.0.0.1");

  private final FailoverTracker failovers = new FailoverTracker();

  @ParameterizedTest
  @CsvSource({
    "DEATH,         40, 50, 60",
    "DRAIN,         0,  0,  0",
    "LINK_LOST,     0,  0,  0",
    "RETURN,        0,  0,  0",
    "MERGE,         0,  0,  60",
    "CONFIGURATION, 0,  0,  0"
  })
  void eachCauseHasItsPhases(Cause cause, long lastHeard, long suspected, long view) {
    failovers.suspected("b", 40, 50);
    failovers.claimed(claims(cause, "b", List.of(IP)), _ -> "web", "a", "7@x", 60, 70);
    var flight =
        new FlightRecord(
            cause,
            "b",
            "a",
            "7@x",
            List.of("10.0.0.1"),
            1,
            List.of("web"),
            lastHeard,
            suspected,
            view,
            70,
            80);
    assertThat(failovers.last()).as("not on the wire yet").isEmpty();
    assertThat(failovers.announced(80)).containsExactly(flight);
    assertThat(failovers.last()).containsExactly(flight);
    assertThat(failovers.announced(90)).as("closed once").isEmpty();
  }

  @Test
  void suspicionOfAMemberThatIsInTheNextViewIsForgotten() {
    failovers.suspected("b", 40, 50);
    failovers.suspected("c", 41, 51);
    failovers.viewInstalled(List.of("a", "b"));
    failovers.claimed(claims(Cause.DEATH, "b", List.of(IP)), _ -> "web", "a", "7", 60, 70);
    failovers.claimed(claims(Cause.DEATH, "c", List.of(IP)), _ -> "web", "a", "7", 60, 70);
    assertThat(failovers.announced(80))
        .extracting(FlightRecord::suspectedNanos)
        .containsExactly(0L, 51L);
  }

  @ParameterizedTest
  @CsvSource({"false, 17, DEATH b", "true, 17, RETURN c", "false, 6000, RETURN c"})
  void aRecordWaitsForItsIpsUnlessAPeerHasServedThem(boolean served, long millis, String record) {
    long later = 100 + millis * 1_000_000;
    failovers.claimed(claims(Cause.DEATH, "b", List.of(IP)), _ -> "web", "a", "7", 60, 70);
    failovers.retain(_ -> false, _ -> served, 80);
    assertThat(failovers.announced(90)).as("the frame of another IP").isEmpty();
    failovers.retain(_ -> true, _ -> false, later);
    failovers.claimed(claims(Cause.RETURN, "c", List.of(IP)), _ -> "web", "a", "7", 60, later);
    assertThat(failovers.announced(later))
        .extracting(flight -> flight.cause() + " " + flight.from())
        .containsExactly(record);
  }

  @Test
  void eachLastOwnerHasARecordOfItsOwn() {
    Map<Cause, SortedMap<String, List<ServiceIp>>> claims = claims(Cause.DEATH, "b", List.of(IP));
    Objects.requireNonNull(claims.get(Cause.DEATH)).put("c", List.of(ServiceIp.of("10.0.0.2")));
    claims.putAll(claims(Cause.RETURN, "d", List.of(ServiceIp.of("10.0.0.3"))));
    failovers.claimed(claims, _ -> "web", "a", "7", 60, 70);
    assertThat(failovers.announced(80))
        .extracting(flight -> flight.cause() + " " + flight.from())
        .containsExactly("DEATH b", "DEATH c", "RETURN d");
  }

  @Test
  void tenIpsAreNamedAndAllAreCounted() {
    List<ServiceIp> ips =
        IntStream.rangeClosed(1, 25).mapToObj(i -> ServiceIp.of("10.0.0." + i)).toList();
    failovers.claimed(claims(Cause.DRAIN, "b", ips), _ -> "web", "a", "7", 60, 70);
    FlightRecord flight = failovers.announced(80).getFirst();
    assertThat(flight.ipCount()).isEqualTo(25);
    assertThat(flight.ips()).hasSize(10).startsWith("10.0.0.1").endsWith("10.0.0.10");
  }

  @Test
  void lastTwentyAreKeptNewestFirst() {
    for (int i = 1; i <= 30; i++) {
      failovers.claimed(claims(Cause.DRAIN, "n" + i, List.of(IP)), _ -> "web", "a", "7", 0, i);
      failovers.announced(i);
    }
    assertThat(failovers.last())
        .hasSize(20)
        .extracting(FlightRecord::from)
        .startsWith("n30", "n29")
        .endsWith("n11");
  }

  @Test
  void openOnesAreBoundedToo() {
    for (int i = 1; i <= 30; i++) {
      failovers.claimed(claims(Cause.DRAIN, "n" + i, List.of(IP)), _ -> "web", "a", "7", 0, i);
    }
    assertThat(failovers.announced(40))
        .hasSize(20)
        .extracting(FlightRecord::from)
        .startsWith("n11")
        .endsWith("n30");
  }

  @Test
  void aFrameFromBeforeAClaimIsNotItsFirst() {
    failovers.claimed(claims(Cause.DEATH, "b", List.of(IP)), _ -> "web", "a", "7", 60, 70);
    assertThat(failovers.announced(69)).isEmpty();
    assertThat(failovers.announced(80)).hasSize(1);
  }

  private static Map<Cause, SortedMap<String, List<ServiceIp>>> claims(
      Cause cause, String from, List<ServiceIp> ips) {
    Map<Cause, SortedMap<String, List<ServiceIp>>> claims = new EnumMap<>(Cause.class);
    claims.put(cause, new TreeMap<>(Map.of(from, ips)));
    return claims;
  }
}
