package dev.starling.membership.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.membership.Membership;
import dev.starling.membership.Peer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Each mistake is named on the hosts that can know of it, and no longer once it is mended. */
final class DiagnosisIT {
  private static final Duration WITHIN = Duration.ofSeconds(5);

  @TestFactory
  Stream<DynamicTest> mistakesAreNamed() {
    Map<String, Consumer<Cluster>> cases =
        Map.of(
            "another key", DiagnosisIT::anotherKey,
            "another cluster name", DiagnosisIT::anotherCluster,
            "UDP blocked one way", DiagnosisIT::oneWay,
            "UDP blocked both ways", DiagnosisIT::bothWays,
            "another node name", DiagnosisIT::anotherName,
            "a name used twice", DiagnosisIT::nameUsedTwice,
            "a missing entry", DiagnosisIT::missingEntry,
            "a dead node's address in use again", DiagnosisIT::addressReused,
            "a taken port", DiagnosisIT::takenPort,
            "a start, a rotation and a stop", DiagnosisIT::noMistake);
    return Concurrently.run(
        List.copyOf(cases.keySet()),
        name -> name,
        name -> {
          try (Cluster cluster = Cluster.expecting("diagnosis", 2)) {
            cases.getOrDefault(name, _ -> {}).accept(cluster);
          }
        });
  }

  private static void anotherKey(Cluster cluster) {
    Speaker first = cluster.start(1, Cluster.KEYS);
    Speaker second = cluster.start(2, Cluster.ring(9));
    awaitProblem(first, "KEY_MISMATCH n2", "n2 (127.0.44.2) uses a key that");
    awaitProblem(second, "KEY_MISMATCH n1", "n1 (127.0.44.1) uses a key that");
    second.membership.install(Cluster.KEYS);
    awaitNone(cluster);
  }

  private static void anotherCluster(Cluster cluster) {
    Speaker first = cluster.start(1, Cluster.KEYS);
    // The name salts the key, so the same text makes another key there.
    Speaker red = new Speaker(cluster.config("red", 2, Cluster.ring(9), Config.Policy.standard()));
    cluster.speakers.add(red);
    red.start();
    awaitProblem(first, "CLUSTER_MISMATCH n2", "another cluster name than \"diagnosis\"");
    awaitProblem(red, "CLUSTER_MISMATCH n1", "another cluster name than \"red\"");
  }

  private static void oneWay(Cluster cluster) {
    Speaker first = cluster.start(1, Cluster.KEYS);
    Speaker second = joinSecond(cluster);
    second.faults.loseFrom(List.of(first));
    awaitProblem(first, "UDP_BLOCKED_OUTBOUND n2", "from this host to n2");
    awaitProblem(second, "UDP_BLOCKED_INBOUND n1", "from n1 (127.0.44.1) to this host");
    second.faults.heal();
    awaitNone(cluster);
  }

  private static void bothWays(Cluster cluster) {
    Speaker first = cluster.prepare(1, Cluster.KEYS, Config.Policy.standard());
    Speaker second = cluster.prepare(2, Cluster.KEYS, Config.Policy.standard());
    cluster.startApart(List.of(first), List.of(second));
    awaitProblem(first, "PEER_SILENT n2", "in both directions");
    awaitProblem(second, "PEER_SILENT n1", "in both directions");
    cluster.speakers.forEach(speaker -> speaker.faults.heal());
    awaitNone(cluster);
  }

  private static void anotherName(Cluster cluster) {
    Speaker first = cluster.start(1, Cluster.KEYS);
    Speaker second = cluster.prepareNamed("n2.example.com", 2);
    second.membership.expect(cluster.peers.subList(0, 1));
    second.start();
    awaitProblem(first, "NODE_NAME_MISMATCH n2", "\"n2.example.com\", but this host lists it as");
    awaitProblem(second, "NODE_NAME_MISMATCH n1", "lists it as \"n2\"");
    first.membership.expect(List.of(new Peer(second.node(), second.config.bind())));
    awaitNone(cluster);
  }

  private static void nameUsedTwice(Cluster cluster) {
    Speaker first = cluster.start(1, Cluster.KEYS);
    Speaker second = cluster.start(2, Cluster.KEYS);
    List<Peer> all =
        List.of(cluster.peers.get(0), cluster.peers.get(1), Speaker.peer(cluster.port, 3));
    cluster.speakers.forEach(speaker -> speaker.membership.expect(all));
    Speaker copy = cluster.prepareNamed("n2", 3);
    copy.membership.expect(List.of(all.getFirst(), new Peer("n3", second.config.bind())));
    copy.start();
    awaitProblem(first, "DUPLICATE_NODE_NAME n3", "belongs to 127.0.44.2, and the speaker at");
    awaitProblem(copy, "DUPLICATE_NODE_NAME n1", "lists this one as \"n3\"");
    awaitProblem(
        second, "DUPLICATE_NODE_NAME n3", "by this host, and by the speaker at 127.0.44.3");
  }

  private static void missingEntry(Cluster cluster) {
    Speaker first = cluster.prepare(1, Cluster.KEYS, Config.Policy.standard());
    first.membership.expect(List.of(Speaker.peer(cluster.port, 3)));
    first.start();
    Speaker second = cluster.start(2, Cluster.KEYS);
    awaitProblem(second, "PEER_SILENT n1", "");
    awaitProblem(first, "UNEXPECTED_SENDER 127.0.44.2", "is not among its peers");
    first.membership.expect(cluster.peers);
    awaitNone(cluster);
  }

  /** A restart would not free the port, so the speaker does not count as joining. */
  private static void takenPort(Cluster cluster) {
    Speaker first = cluster.prepare(1, Cluster.KEYS, Config.Policy.standard());
    first.membership.expect(List.of());
    try (var _ = new DatagramSocket(first.config.bind())) {
      first.start();
      awaitProblem(first, "CANNOT_BIND ", "cannot join from");
      awaitProblem(first, "CANNOT_BIND ", "another speaker probably runs");
      assertThat(first.membership.activity()).isEqualTo(Membership.Activity.NONE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    awaitNone(cluster);
  }

  private static void addressReused(Cluster cluster) {
    Speaker first = cluster.prepare(1, Cluster.KEYS, Config.Policy.standard());
    Peer heir = cluster.peers.getLast();
    first.membership.expect(List.of(heir, new Peer("dead", heir.address())));
    first.start();
    Speaker second = joinSecond(cluster);
    assertNoneFor(Duration.ofSeconds(4), first, second);
  }

  private static void noMistake(Cluster cluster) {
    Speaker first = cluster.start(1, Cluster.KEYS);
    Speaker second = joinSecond(cluster);
    second.membership.install(Cluster.ring(2, 1));
    assertNoneFor(Duration.ofSeconds(2), first, second);
    second.close();
    assertNoneFor(Duration.ofSeconds(4), first);
  }

  private static Speaker joinSecond(Cluster cluster) {
    cluster.awaitViewOf(cluster.speakers);
    Speaker second = cluster.start(2, Cluster.KEYS);
    cluster.awaitViewOf(cluster.speakers);
    return second;
  }

  private static void assertNoneFor(Duration time, Speaker... speakers) {
    await()
        .during(time)
        .failFast(() -> assertThat(speakers).allMatch(each -> each.membership.problems().isEmpty()))
        .until(() -> true);
  }

  private static void awaitProblem(Speaker speaker, String causeAndPeer, String words) {
    // Loading JGroups on a busy machine is no part of the bound.
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> speaker.viewSize() > 0 || !speaker.membership.status().problem().isEmpty());
    await()
        .atMost(WITHIN)
        .untilAsserted(
            () ->
                assertThat(speaker.membership.problems())
                    .filteredOn(each -> causeAndPeer.equals(each.cause() + " " + each.peer()))
                    .as("%s", speaker.membership.problems())
                    .anyMatch(each -> each.message().contains(words)));
  }

  private static void awaitNone(Cluster cluster) {
    cluster.awaitViewOf(cluster.speakers);
    await()
        .atMost(WITHIN)
        .untilAsserted(
            () ->
                assertThat(cluster.speakers)
                    .allSatisfy(each -> assertThat(each.membership.problems()).isEmpty()));
  }
}
