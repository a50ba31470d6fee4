package dev.starling.status.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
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

  @Test
  void anEventCountsTheServicesThatItDoesNotName() {
    add(0, "DEATH n1 n2", 50, names("a", Failover.SERVICES_MAX), 50);
    assertThat(services()).isEqualTo("32 of 50");

    add(1, "DEATH n1 n3", 20, names("b", 20), 20);
    assertThat(services()).isEqualTo("32 of at least 52");
  }

  @Test
  void aServiceWhoseIpsGoToTwoNodesCountsOnce() {
    add(0, "DEATH n1 n2", 11, names("a", 11), 11);
    add(1, "DEATH n1 n3", 21, names("a", 21), 21);
    assertThat(services()).isEqualTo("21 of 21");
  }

  @Test
  void aSlowBootIsOneEvent() {
    add(0, "RETURN n2 n1", 10, "web");
    add(3_500, "RETURN n3 n1", 11, "web");
    add(4_000, "DEATH n1 n2 n1", 10, "web");
    add(4_001, "DEATH n1 n3 n1", 11, "web");
    add(4_100, "DEATH n2 n1 n1", 20, "mail");
    add(7_000, "MERGE n1 n2", 20, "mail");
    add(7_500, "RETURN n2 n1", 10, "web");
    add(7_600, "RETURN n3 n1", 11, "web");

    assertThat(events()).containsExactly("RETURN n1 21 [n1] [web]");
    FailoverEvent boot = FailoverEvent.of(records).getFirst();
    assertThat(boot.interruptions()).isOne();
    assertThat(boot.failovers()).hasSize(8);
  }

  @Test
  void thePeersOfANodeThatWasCutOffNeitherFailNorStart() {
    add(0, "DEATH n2 n1 n1", 20, "web");
    add(1, "DEATH n3 n1 n1", 22, "mail");
    add(2_000, "RETURN n1 n2", 20, "web");
    add(2_001, "RETURN n1 n3", 22, "mail");
    assertThat(events()).containsExactly("NO_CONTACT n1 42 [n1] [mail, web]");
  }

  @Test
  void aFalseDeathIsOneEventAlthoughOnlyOneOfItsRecordsSaysSo() {
    add(0, "DEATH n1 n2", 14, "web");
    add(1, "DEATH n1 n3 n1", 7, "web");
    assertThat(events()).containsExactly("NO_CONTACT n1 21 [n2, n3] [web]");
  }

  @Test
  void eachPauseOfARunningNodeIsAnEvent() {
    add(0, "DEATH n1 n2 n1", 2, "web");
    add(900, "RETURN n2 n1", 2, "web");
    add(1_500, "DEATH n1 n2 n1", 2, "web");
    assertThat(events())
        .containsExactly(
            "NO_CONTACT n1 2 [n2] [web]", "RETURN n1 2 [n1] [web]", "NO_CONTACT n1 2 [n2] [web]");
  }

  @Test
  void aServiceThatStartsAMinuteAfterTheBootReturnsInTheSameEvent() {
    add(0, "RETURN n2 n1", 19, "web");
    add(60_000, "RETURN n2 n1", 3, "db");
    assertThat(events()).containsExactly("RETURN n1 22 [n1] [db, web]");
  }

  @Test
  void aVacancyBelongsToTheMoveThatHasEndedIt() {
    addVacancy(0, "n2", 1_900, "web");
    add(1_800, "RETURN n2 n1", 1, "web");
    assertThat(events()).containsExactly("RETURN n1 1 [n1] [web]");
    assertThat(FailoverEvent.of(records).getFirst().unownedMillis()).isEqualTo(1_900);
  }

  @Test
  void aVacancyThatNoMoveHasEndedIsAnEvent() {
    add(0, "DEATH n1 n2", 2, "web");
    addVacancy(1, "n1", 18_000, "db");
    assertThat(events()).containsExactly("NO_OWNER  1 [] [db]", "DEATH n1 2 [n2] [web]");
    assertThat(FailoverEvent.of(records))
        .extracting(FailoverEvent::unownedMillis)
        .containsExactly(18_000L, null);
  }

  private void addVacancy(long atMillis, String from, double millis, String service) {
    var course =
        new Failover.Course(
            Failover.NO_OWNER, from, "", "", List.of(), 1, List.of(service), 1, millis, List.of());
    records.add(new Failover("vacancy", course, 60_000 - atMillis, ""));
  }

  private static List<String> names(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  private String services() {
    FailoverEvent event = FailoverEvent.of(records).getFirst();
    return event.services().size()
        + (event.moreServices() ? " of at least " : " of ")
        + event.serviceCount();
  }

  private void add(long atMillis, String move, int ips, String service) {
    add(atMillis, move, ips, List.of(service), 1);
  }

  /** A {@code move} has the cause, the old and the new owner, and any node out of contact. */
  private void add(long atMillis, String move, int ips, List<String> services, int count) {
    String[] words = (move + " ").split(" ", -1);
    var course =
        new Failover.Course(
            words[0], words[1], words[2], "", List.of(), ips, services, count, null, List.of());
    records.addFirst(new Failover("r" + records.size(), course, 60_000 - atMillis, words[3]));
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
