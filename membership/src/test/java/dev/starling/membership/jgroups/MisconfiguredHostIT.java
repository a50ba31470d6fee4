package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.membership.MemberId;
import dev.starling.membership.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Host 1 is misconfigured and starts first. Hosts 2 and 3 must still form their group. */
final class MisconfiguredHostIT {
  private final Map<String, Consumer<Cluster>> mistakes =
      Map.of(
          "another name", cluster -> rename(cluster, "n1.example.com"),
          "the name of host 2", cluster -> rename(cluster, "n2"),
          "receives nothing", cluster -> first(cluster).faults.loseFrom(correct(cluster)),
          "sends nothing", cluster -> first(cluster).faults.loseTo(correct(cluster)),
          "cannot receive from host 3", cluster -> first(cluster).faults.loseFrom(third(cluster)),
          "cannot send to host 3", cluster -> first(cluster).faults.loseTo(third(cluster)),
          "does not list host 3", MisconfiguredHostIT::omitThird,
          "lists host 3 under another name", MisconfiguredHostIT::misnameThird);

  @TestFactory
  Stream<DynamicTest> theCorrectHostsFormAGroup() {
    return Concurrently.run(List.copyOf(mistakes.keySet()), name -> name, this::assertGroupForms);
  }

  /** Host 2 alone reaches both others, so a view from another coordinator would miss one. */
  private static void assertSecondCoordinates(Cluster cluster) {
    MemberId second = cluster.speakers.get(1).membership.self();
    await()
        .atMost(Duration.ofSeconds(5))
        .untilAsserted(
            () ->
                assertThat(cluster.speakers)
                    .allMatch(speaker -> speaker.view().members().getFirst().equals(second))
                    .allMatch(speaker -> speaker.viewSize() == 3));
  }

  private void assertGroupForms(String mistake) {
    try (Cluster cluster = prepared()) {
      mistakes.getOrDefault(mistake, _ -> {}).accept(cluster);
      startInTurn(cluster);
      Speaker second = cluster.speakers.get(1);
      Speaker third = cluster.speakers.get(2);
      await()
          .during(Duration.ofSeconds(1))
          .atMost(Duration.ofSeconds(15))
          .until(() -> second.sees(third) && third.sees(second));
      if (mistake.contains("host 3")) {
        assertSecondCoordinates(cluster);
      }
      if (!first(cluster).node().equals("n1")) {
        assertThat(second.views).allMatch(seen -> seen.view().members().size() <= 2);
        assertThat(first(cluster).views).allMatch(seen -> seen.view().members().size() == 1);
      }
    }
  }

  private static Cluster prepared() {
    Cluster cluster = Cluster.expecting("misconfigured", 3);
    for (int index = 1; index <= 3; index++) {
      cluster.prepare(index, Cluster.KEYS, Config.Policy.standard());
    }
    return cluster;
  }

  private static void startInTurn(Cluster cluster) {
    for (Speaker speaker : cluster.speakers) {
      speaker.start();
      await().atMost(Duration.ofSeconds(7)).until(() -> speaker.viewSize() > 0);
    }
  }

  private static void rename(Cluster cluster, String name) {
    cluster.prepareNamed(name, 1);
    cluster.speakers.set(0, cluster.speakers.removeLast()).close();
  }

  private static void omitThird(Cluster cluster) {
    first(cluster).membership.expect(cluster.peers.subList(0, 2));
  }

  private static void misnameThird(Cluster cluster) {
    Peer wrong = new Peer("typo", cluster.peers.get(2).address());
    first(cluster).membership.expect(List.of(cluster.peers.get(1), wrong));
  }

  private static Speaker first(Cluster cluster) {
    return cluster.speakers.getFirst();
  }

  private static List<Speaker> correct(Cluster cluster) {
    return cluster.without(first(cluster));
  }

  private static List<Speaker> third(Cluster cluster) {
    return List.of(cluster.speakers.getLast());
  }
}
