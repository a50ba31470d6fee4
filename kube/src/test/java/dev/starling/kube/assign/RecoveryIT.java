package dev.starling.kube.assign;

import static dev.starling.kube.assign.AssignCluster.LEASES;
import static dev.starling.kube.assign.AssignCluster.SERVICES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.ipam.AllocatorRole;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.AssignmentFinding;
import dev.starling.ipam.model.Service;
import dev.starling.kube.CapturedLog;
import dev.starling.kube.assign.json.PoolSpec;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.watch.ApiHealth;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * What other programs and restores do to the allocator, on a real API server and with the default
 * times. Each case follows the remedy that the user is given.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("kubernetes")
@Tag("light")
class RecoveryIT {
  private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/";

  /** Well below the minute for which an unlikely answer is doubted. */
  private static final Duration SOON = Duration.ofSeconds(25);

  @TempDir private static Path folder;
  private static AssignCluster cluster;

  private TestSpeaker speaker;

  @BeforeAll
  static void startServer() throws IOException {
    Awaitility.setDefaultTimeout(SOON);
    Awaitility.setDefaultPollInterval(Duration.ofMillis(30));
    cluster = new AssignCluster(folder);
    cluster.apply(AssignCluster.ASSIGN_RIGHTS);
  }

  @AfterAll
  static void stopServer() throws InterruptedException {
    Awaitility.reset();
    if (cluster != null) {
      cluster.close();
    }
  }

  @BeforeEach
  void startSpeaker() throws IOException {
    speaker =
        new TestSpeaker(
            cluster.server.access("speaker"),
            AllocatorRole.LEADER,
            UnaryOperator.identity(),
            KubeTimes.DEFAULTS);
    speaker.assigner.setSettingsPools(
        List.of(new PoolSpec("own", "", List.of("192.0.2.10-192.0.2.19"), true, false, null, "")));
    speaker.awaitActive();
  }

  @AfterEach
  void clear() {
    speaker.close();
    List.of(SERVICES, LEASES, "/api/v1/nodes").forEach(cluster.server::delete);
  }

  private static void assigned(String name, String ip) {
    cluster.createService(name);
    cluster.awaitIps(name, ip);
  }

  private List<AssignmentFinding> findings() {
    return speaker.assigner.status().findings();
  }

  @Test
  void anExternalIpGoesToNoOtherServiceAndToItsOwnOnceAllowed() {
    cluster.server.create(
        SERVICES,
        "{'metadata':{'name':'plain'},"
            + "'spec':{'ports':[{'port':80}],'externalIPs':['192.0.2.10']}}");
    cluster.createService("gateway", "", 80, ",'externalIPs':['192.0.2.12']");
    cluster.awaitIps("gateway", "192.0.2.11");
    assigned("shop", "192.0.2.13");
    assertThat(cluster.awaitEvent("gateway", "ExternalIPNotAnnounced"))
        .contains("Warning", "kubernetes.externalIPs is off");
    assertThat(cluster.awaitEvent("plain", "ExternalIPNotAnnounced")).contains("not LoadBalancer");

    speaker.assigner.allowExternalIps(true);
    cluster.awaitIps("gateway", "192.0.2.11", "192.0.2.12");
    cluster.server.patch(SERVICES + "/plain", "{'spec':{'type':'LoadBalancer'}}");
    cluster.awaitIps("plain", "192.0.2.10");
    await().until(() -> findings().isEmpty());

    cluster.server.patch(SERVICES + "/gateway", "{'spec':{'externalIPs':null}}");
    cluster.awaitIps("gateway", "192.0.2.11");
    assigned("next", "192.0.2.14");
  }

  @Test
  void restoredServicesGetTheirIpsWhetherTheirClaimsComeFirstLastOrNever() throws IOException {
    assigned("early", "192.0.2.10");
    assigned("late", "192.0.2.11");
    assigned("alone", "192.0.2.12");
    List<Claim> claims = cluster.claims();
    String recorded = cluster.service("alone").recordedIps();
    clear();
    startSpeaker();

    String pool = "'metallb.io/ip-allocated-from-pool':'own'";
    restore(claims.getFirst());
    cluster.createService(
        "alone", pool + ",'starling.dev/assigned-ips':'" + recorded + "'", 80, "");
    cluster.createService("late", pool, 80, "");
    cluster.awaitEvent("late", "AwaitingClaim");
    restore(claims.get(1));
    cluster.awaitIps("late", "192.0.2.11");
    cluster.awaitIps("alone", "192.0.2.12");
    assigned("new", "192.0.2.13");
    assigned("early", "192.0.2.10");
  }

  private static void restore(Claim claim) {
    cluster.sender(cluster.admin).send(new Request.CreateClaim(claim.ip(), claim.holders()));
  }

  @Test
  void aRestartWritesToNoServiceAndReleasesWhatAServiceHasGivenUpMeanwhile() throws IOException {
    assigned("gone", "192.0.2.10");
    assigned("stays", "192.0.2.11");
    assigned("moved", "192.0.2.12");
    speaker.close();
    cluster.server.delete(SERVICES + "/gone");
    setStatus("moved", "192.0.2.15");
    Service before = cluster.service("stays");

    startSpeaker();

    // The claim of a missing Service may be a restored one, and stays for a while.
    await()
        .untilAsserted(
            () ->
                assertThat(cluster.claims())
                    .extracting(claim -> claim.ip().text())
                    .containsExactly("192.0.2.10", "192.0.2.11"));
    assertThat(cluster.service("stays")).isEqualTo(before);
  }

  @Test
  void recreatedServicesGetTheirIpsFromTheNextLeader() throws IOException {
    assigned("first", "192.0.2.10");
    speaker.close();
    cluster.createService("adopted");
    setStatus("adopted", "192.0.2.11");
    startSpeaker();
    await().until(() -> !cluster.service("adopted").recordedPool().isEmpty());
    cluster.server.delete(SERVICES);
    await().until(() -> cluster.claims().size() == 2);
    speaker.close();

    startSpeaker();

    assigned("new", "192.0.2.12");
    assigned("adopted", "192.0.2.11");
    assigned("first", "192.0.2.10");
  }

  private static void setStatus(String name, String ip) {
    cluster.server.patch(
        SERVICES + "/" + name + "/status",
        "{'status':{'loadBalancer':{'ingress':[{'ip':'" + ip + "'}]}}}");
  }

  @Test
  void aControllerThatStripsAnnotationsHasTheLastWordAndNoBlame() {
    assigned("stripped", "192.0.2.10");
    for (int i = 0; i < 5; i++) {
      await().until(() -> !cluster.service("stripped").annotations().isEmpty());
      cluster.server.patch(SERVICES + "/stripped", "{'metadata':{'annotations':null}}");
    }
    assertThat(cluster.awaitEvent("stripped", "AnnotationsRemoved")).contains("Normal");
    assigned("beside", "192.0.2.11");
    assertThat(cluster.service("stripped").annotations()).isEmpty();
    assertThat(cluster.ips("stripped")).containsExactly("192.0.2.10");
    assertThat(findings()).isEmpty();
  }

  @Test
  void theCommandInTheEventTakesAServiceOverFromServiceLb() throws IOException {
    speaker.close();
    cluster.server.create(
        "/api/v1/nodes",
        "{'metadata':{'name':'n1'},"
            + "'status':{'addresses':[{'type':'InternalIP','address':'192.0.2.2'}]}}");
    cluster.createService("traefik");
    setStatus("traefik", "192.0.2.2");
    startSpeaker();
    assertThat(cluster.awaitEvent("traefik", "OtherAllocator")).contains("servicelb", "kubectl");

    Matcher command =
        Pattern.compile(
                "kubectl -n shop patch service (\\S+) --subresource=(\\S+) --type=merge -p '(.*)'")
            .matcher(findings().getFirst().text());
    assertThat(command.find()).isTrue();
    cluster.server.patch(
        SERVICES + "/" + command.group(1) + "/" + command.group(2), command.group(3));
    cluster.awaitIps("traefik", "192.0.2.10");
  }

  @Test
  void assigningGoesOnSoonAfterARestoreOfEtcd() throws IOException, InterruptedException {
    assigned("saved", "192.0.2.10");
    cluster.server.backUp();
    assigned("lost", "192.0.2.11");
    // The restarted server writes a little, and must not catch up by that.
    for (int i = 0; i < 100; i++) {
      cluster.server.patch(SERVICES + "/lost", "{'metadata':{'labels':{'edit':'" + i + "'}}}");
    }
    try (var log = new CapturedLog(ApiHealth.class)) {
      cluster.server.restore();
      assigned("after", "192.0.2.11");
      assertThat(log.lines().toString()).contains("as after a restore of etcd");
    }
    await().until(speaker::isConnected);
    assertThat(cluster.ips("saved")).containsExactly("192.0.2.10");
  }

  /** It runs last, because it deletes the CRDs. */
  @Test
  @Order(Integer.MAX_VALUE)
  void withoutItsCrdsTheAllocatorGoesOnWithThePoolsOfTheSettings() {
    cluster.createPool("object", "{'addresses':['192.0.2.30/32']}");
    await().until(() -> speaker.assigner.status().pools().containsKey("object"));
    try (var log = new CapturedLog(ApiHealth.class)) {
      cluster.server.delete(CRDS + "ipaddresspools.metallb.io");
      cluster.server.delete(CRDS + "l2advertisements.metallb.io");
      await()
          .until(
              () ->
                  !cluster
                      .get(CRDS)
                      .matches("(?s).*\"(ipaddresspools|l2advertisements)\\.metallb.*"));
      await().during(Duration.ofSeconds(2)).until(speaker::isConnected);
      assigned("without", "192.0.2.10");
      assertThat(log.lines()).isEmpty();
    }
  }
}
