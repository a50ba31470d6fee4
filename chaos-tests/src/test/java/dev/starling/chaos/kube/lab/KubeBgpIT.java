package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.starling.chaos.Needs;
import dev.starling.chaos.attack.Ledger;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Plan;
import dev.starling.chaos.netns.Posix;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real speakers and FRR announce to BIRD what MetalLB's own CRDs say. n3 has a node peer. */
@Tag("kubernetes")
@Tag("bgp")
@Tag("long")
class KubeBgpIT extends SpeakersCase {
  private static final String NAMESPACE = Installation.NAMESPACE;
  private static final List<String> ALL = List.of("n1", "n2", "n3");
  private static final String N1_AND_N2 =
      "[{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [n1, n2]}]}]";

  @SuppressWarnings("NullAway.Init") // SpeakersCase calls definePools before any test
  private BgpRack rack;

  @Override
  void definePools() {
    KubeNeeds.assumeMetalLb();
    Needs.routers();
    new MetalLb(plane).define();
    cluster.makeWell();
    cluster.advertise("{ipAddressPools: [lab]}");
    rack = new BgpRack(lab, plane);
    for (String node : ALL) {
      rack.enableBgp(
          node,
          ", localAs: 65001, autodiscovery: {passwordSecret: bgp-password,"
              + " fromLabels: {address: lab/peer-ip}, fromAnnotations: {as: lab/peer-asn}}");
    }
  }

  @Override
  String moreOf(String node) {
    return ", cacheFile: " + plane.newFolder("cache-" + node).resolve("last.json");
  }

  @AfterAll
  void stopRouter() {
    if (rack != null) {
      rack.close();
    }
  }

  @Test
  void routesFollowTheObjectsAndOutlastBadEditsAndTheApiServer() {
    // Layer 2 is steady already, without the rights for BGP.
    awaitStatus("n1", "\"reason\":\"unreadable\"");
    Path overlay = plane.setup().tools().home().resolve("kustomize/overlays/bgp");
    plane.kubectl().apply(plane.kubectl().kustomize(overlay));
    ALL.forEach(this::awaitRights);
    rack.createObjects(NAMESPACE, N1_AND_N2);
    cluster.addService("routed", BgpRack.IP);
    rack.awaitRoute(List.of("n1", "n2"));
    assertThat(rack.router.paths(BgpRack.IP))
        .allSatisfy(path -> assertThat(path.communities()).containsExactly("65001:7"));
    assertThat(status("n1")).contains("\"notAnnouncedCount\":0").doesNotContain(BgpRack.PASSWORD);

    cluster.label("node", "n3", "lab/peer-ip=" + BgpRack.ROUTER);
    awaitStatus("n3", "\"reason\":\"incompletePeer\"");
    cluster.annotate("node", "n3", "lab/peer-asn=65000");
    rack.awaitRoute(ALL);
    List<Long> sessions = rack.sessions();

    followEndpointsAndTheOwner();
    patch("bgppeer", "tor", NAMESPACE, "{\"vrf\":\"red\"}");
    awaitStatus("n1", "spec.vrf is not supported");
    patch("bgppeer", "tor", NAMESPACE, "{\"vrf\":null}");
    plane.kubectl().run("delete", "secret", "bgp-password", "-n", NAMESPACE);
    awaitStatus("n3", "the last password stays");
    rack.awaitRoute(ALL);
    assertThat(rack.sessions()).isEqualTo(sessions);
    assertThat(cluster.statuses("routed")).isEmpty();
    assertThat(
            plane
                .kubectl()
                .run(
                    "get",
                    "events",
                    "--field-selector=type=Warning,involvedObject.name=routed",
                    "-o=name"))
        .isBlank();

    restartWithoutApiServer(sessions);
  }

  /** A speaker asks again after a backoff. Until then a Warning about a new Service is right. */
  private void awaitRights(String node) {
    for (String kind : List.of("bgppeers", "bgpadvertisements", "bfdprofiles", "communities")) {
      Patience.await(
          node + " may read " + kind,
          BgpRack.LIMIT,
          () ->
              contentOf(lab.files().log(node).toFile())
                  .contains("allows access to " + kind + " again"),
          () -> status(node));
    }
  }

  private void followEndpointsAndTheOwner() {
    cluster.endpoints("routed", List.of("n2"));
    patch("service", "routed", "default", "{\"externalTrafficPolicy\":\"Local\"}");
    rack.awaitRoute(List.of("n2"));
    Patience.await(
        "a ServiceBGPStatus of n2 alone",
        LIMIT,
        () -> cluster.bgpStatuses("routed").equals(List.of("n2 tor")),
        () -> cluster.bgpStatuses("routed").toString());
    assertThat(cluster.events("routed")).anyMatch(event -> event.contains("protocol \"bgp\""));
    cluster.endpoints("routed", ALL);
    rack.awaitRoute(ALL);
    cluster.annotate("service", "routed", "starling.dev/bgp-owner-only=true");
    rack.awaitRoute(Plan.order(ALL, BgpRack.IP).subList(0, 1));
    cluster.annotate("service", "routed", "starling.dev/bgp-owner-only-");
    rack.awaitRoute(ALL);
  }

  private void restartWithoutApiServer(List<Long> sessions) {
    rack.createObjects(NAMESPACE, N1_AND_N2);
    Patience.await(
        "the Secret is back",
        LIMIT,
        () -> !status("n1").contains("secretUnusable"),
        () -> status("n1"));
    plane.apiServer().stop();
    restart(List.of("n1"), Posix.SIGTERM);
    Patience.await(
        "a new session of n1", LIMIT, () -> !rack.sessions().equals(sessions), () -> status("n1"));
    rack.awaitRoute(ALL);
    assertThat(rack.sessions().subList(1, 3)).isEqualTo(sessions.subList(1, 3));
  }

  private void patch(String kind, String name, String namespace, String spec) {
    plane
        .kubectl()
        .run("patch", kind, name, "-n", namespace, "--type=merge", "-p", "{\"spec\":" + spec + "}");
  }

  private String status(String node) {
    return Ledger.page(lab, node, "/status");
  }

  private void awaitStatus(String node, String text) {
    Patience.await(text, LIMIT, () -> status(node).contains(text), () -> status(node));
  }
}
