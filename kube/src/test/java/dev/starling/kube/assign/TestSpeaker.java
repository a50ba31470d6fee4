package dev.starling.kube.assign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.AllocatorRole;
import dev.starling.ipam.claims.Reply;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.NodeNetwork;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.watch.KubeSettings;
import dev.starling.kube.watch.KubeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** An assigner with the connection and the snapshots that a speaker gives it. */
final class TestSpeaker implements AutoCloseable {
  static final String GATEWAY = "192.0.2.1";

  final Assigner assigner;
  private final ApiConnection api;
  private final ApiConnection sourceApi;
  private final KubeSource source;
  private volatile Duration snapshotDelay = Duration.ZERO;

  /** Starts one. The assigner has a connection of its own, so that its requests can be counted. */
  TestSpeaker(
      KubeAccess access, AllocatorRole role, UnaryOperator<Function<Request, Reply>> decorator)
      throws IOException {
    this(access, role, decorator, AssignCluster.TIMES);
  }

  TestSpeaker(
      KubeAccess access,
      AllocatorRole role,
      UnaryOperator<Function<Request, Reply>> decorator,
      KubeTimes times)
      throws IOException {
    api = new ApiConnection(access, AssignCluster.TIMES);
    sourceApi = new ApiConnection(access, AssignCluster.TIMES);
    var settings =
        new KubeSettings(
            AssignCluster.HOME, AssignCluster.HOME, "app=none", new TreeSet<>(), times);
    source = new KubeSource(sourceApi, settings, this::accept, Throwable::printStackTrace);
    assigner =
        new Assigner(
            api,
            new AssignOptions(
                "n1",
                AssignCluster.HOME,
                AssignCluster.HOME,
                List.of(""),
                /* events= */ true,
                times),
            source::kindsOfSnapshot,
            () -> new NodeNetwork(Set.of(ServiceIp.of(GATEWAY)), Set.of()),
            null,
            decorator);
    source.onStatusChange(assigner::kindsChanged);
    assigner.setRole(role);
    assigner.start();
    source.start();
  }

  /** Makes each later snapshot take this long to reach the assigner. */
  void delaySnapshots(Duration delay) {
    snapshotDelay = delay;
  }

  private void accept(Snapshot snapshot) {
    if (snapshotDelay.isPositive()) {
      await().pollDelay(snapshotDelay).until(() -> true);
    }
    assigner.setCluster(ClusterFacts.of(snapshot));
  }

  boolean isConnected() {
    return source.status().connected();
  }

  void awaitActive() {
    await()
        .until(
            assigner::status,
            now -> now.role() != AllocatorRole.NONE && now.waitingFor().isEmpty());
  }

  void awaitWaiting(String... parts) {
    await().untilAsserted(() -> assertThat(assigner.status().waitingFor()).contains(parts));
  }

  /** Returns the number of the assigner's requests by verb, without pings. */
  Map<String, Long> requests() {
    Map<String, Long> counts = new TreeMap<>(api.requests());
    counts.remove("ping");
    return counts;
  }

  @Override
  public void close() {
    assigner.close();
    source.close();
    api.close();
    sourceApi.close();
  }
}
