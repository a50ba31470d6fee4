package dev.starling.status.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailoverEventTest {
  private final List<Failover> records = new ArrayList<>();

  @Test
  void theLaterClaimOfAUniqueIpBelongsToTheSameDeath() {
    add(0, "DEATH n1 n2", 9, "web");
    add(3, "DEATH n1 n3", 12, "web");
    add(4_000, "DEATH n1 n2", 1, "db");
    assertThat(events()).containsExactly("DEATH n1 22 [n2, n3] [db, web]");
  }

  @Test
  void aNodeThatFailsAgainAfterItsReturnHasThreeEvents() {
    add(0, "DEATH n1 n2", 2, "web");
    add(900, "RETURN n2 n1", 2, "web");
    add(910, "RETURN n3 n1", 1, "web");
    add(1_500, "DEATH n1 n2", 2, "web");
    assertThat(events())
        .containsExactly(
            "DEATH n1 2 [n2] [web]", "RETURN n1 3 [n1] [web]", "DEATH n1 2 [n2] [web]");
  }

  @Test
  void checksThatFailAtDifferentTimesAreDifferentEvents() {
    add(0, "UNHEALTHY n1 n2", 1, "web");
    add(5_000, "UNHEALTHY n1 n2", 1, "db");
    add(9_000, "UNHEALTHY n2 ", 0, "db");
    add(9_500, "RECOVERY n2 n1", 1, "db");
    assertThat(events())
        .containsExactly(
            "RECOVERY n1 1 [n1] [db]",
            "UNHEALTHY n2 0 [] [db]",
            "UNHEALTHY n1 1 [n2] [db]",
            "UNHEALTHY n1 1 [n2] [web]");
  }

  private void add(long atMillis, String move, int ips, String service) {
    String[] words = move.split(" ", -1);
    var course =
        new Failover.Course(
            words[0], words[1], words[2], "", List.of(), ips, List.of(service), null, List.of());
    records.addFirst(new Failover("r" + records.size(), course, 60_000 - atMillis));
  }

  private List<String> events() {
    return FailoverEvent.of(records).stream()
        .map(
            it ->
                "%s %s %s %s %s"
                    .formatted(it.cause(), it.node(), it.ipCount(), it.to(), it.services()))
        .toList();
  }
}
