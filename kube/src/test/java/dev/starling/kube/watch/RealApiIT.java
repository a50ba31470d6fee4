package dev.starling.kube.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.starling.kube.RealApi;
import dev.starling.kube.TcpRelay;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.ApiTrustTest;
import dev.starling.kube.client.ConnectionMonitor;
import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.client.KubeconfigTest;
import dev.starling.kube.model.ModelRules;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.write.key.SecretWatch;
import io.fabric8.kubernetes.client.internal.CertUtils;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Against a real API server. */
@Tag("kubernetes")
@Tag("light")
public class RealApiIT {
  private static final KubeTimes TIMES =
      new KubeTimes(5_000, 5_000, 20_000, 4_000, 300_000, 50, 500, 60_000, 300, 2_000, 20);
  private static final String SERVICES = "/api/v1/namespaces/default/services";
  private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

  @TempDir private static Path folder;
  private static RealApi server;

  private final List<Snapshot> snapshots = new CopyOnWriteArrayList<>();
  private final List<Throwable> broken = new CopyOnWriteArrayList<>();
  private ApiConnection api;
  private KubeSource source;

  @BeforeAll
  static void startServer() throws IOException {
    Awaitility.setDefaultTimeout(Duration.ofSeconds(60));
    server = new RealApi(folder);
    server.create("/api/v1/namespaces", "{'metadata':{'name':'starling-system'}}");
  }

  @AfterAll
  static void stopServer() throws InterruptedException {
    Awaitility.reset();
    if (server != null) {
      server.close();
    }
  }

  @BeforeEach
  void start() throws IOException {
    api = new ApiConnection(server.access("admin"), TIMES);
    source =
        new KubeSource(
            api,
            new KubeSettings(
                "default", "default", "app=x", ModelRules.DEFAULTS.annotations(), TIMES),
            snapshots::add,
            broken::add);
    source.start();
    await().until(() -> !snapshots.isEmpty() && source.status().connected());
  }

  @AfterEach
  void stop() {
    source.close();
    api.close();
    assertThat(broken).isEmpty();
  }

  @Test
  void whatBecomesOfAServiceIsHeard() {
    ObjectName name = new ObjectName("default", "web");
    assertThat(snapshots.getLast().services()).doesNotContainKey(name);
    create("web");
    await().until(() -> snapshots.getLast().services().containsKey(name));
    assign("web", "192.0.2.1");
    await().until(() -> ingress().equals(List.of("192.0.2.1")));
    server.delete(SERVICES + "/web");
    await().until(() -> !snapshots.getLast().services().containsKey(name));
  }

  @Test
  void metalLbsKindsAreFoundWhenTheyAppear() {
    assertThat(snapshots.getLast().metalLb()).isNull();
    define("IPAddressPool", "ipaddresspools");
    define("L2Advertisement", "l2advertisements");
    await()
        .ignoreExceptions()
        .untilAsserted(
            () ->
                server.create(
                    "/apis/metallb.io/v1beta1/namespaces/default/ipaddresspools",
                    "{'apiVersion':'metallb.io/v1beta1','kind':'IPAddressPool',"
                        + "'metadata':{'name':'main'},'spec':{'addresses':['192.0.2.0/24']}}"));
    await()
        .until(
            () -> {
              Snapshot.MetalLb known = snapshots.getLast().metalLb();
              return known != null
                  && known.pools().values().stream()
                      .anyMatch(pool -> pool.addresses().equals(List.of("192.0.2.0/24")));
            });

    server.delete(CRDS + "/ipaddresspools.metallb.io");
    server.delete(CRDS + "/l2advertisements.metallb.io");
    await().until(() -> snapshots.getLast().metalLb() == null);
  }

  @Test
  void aCrashOfTheServerChangesNothingAndIsOverWhenItIsBack()
      throws IOException, InterruptedException {
    create("crash");
    await().until(() -> source.status().kinds().getFirst().objects() == 1);
    int before = snapshots.size();
    server.killServer();
    await().until(() -> !source.status().connected());
    server.startServer();
    await().until(() -> source.status().connected());
    assertThat(snapshots).hasSize(before);

    server.delete(SERVICES + "/crash");
    await().until(() -> snapshots.getLast().services().isEmpty());
  }

  @Test
  @Tag("long")
  void aFrozenServerIsNoticedAndChangesNothing() throws IOException, InterruptedException {
    create("frozen");
    await().until(() -> source.status().kinds().getFirst().objects() == 1);
    int before = snapshots.size();
    server.signalServer("STOP");
    try {
      await()
          .until(
              () ->
                  source.status().kinds().stream()
                      .allMatch(kind -> kind.state() == KindStatus.State.LOST));
    } finally {
      server.signalServer("CONT");
    }
    await().until(() -> source.status().connected());
    assertThat(snapshots).hasSize(before);

    server.delete(SERVICES + "/frozen");
    await().until(() -> snapshots.getLast().services().isEmpty());
  }

  @Test
  void oneSecretIsWatchedWithTheRightToThatAlone() throws IOException, InterruptedException {
    allowSecret();
    List<String> keys = new CopyOnWriteArrayList<>();
    try (ApiConnection speaker = new ApiConnection(server.access("speaker"), TIMES);
        SecretWatch watch =
            new SecretWatch(speaker, "starling-system", "memberlist", TIMES, keys::add)) {
      watch.start();
      await().until(() -> watch.status().state() == KindStatus.State.WATCHING);
      assertThat(watch.status().objects()).isZero();
      String secrets = "/api/v1/namespaces/starling-system/secrets";
      server.create(secrets, "{'metadata':{'name':'memberlist'},'stringData':{'secretkey':'one'}}");
      server.create(secrets, "{'metadata':{'name':'other'},'stringData':{'secretkey':'no'}}");
      await().until(() -> keys.equals(List.of("one")));
      server.patch(secrets + "/memberlist", "{'metadata':{'labels':{'a':'b'}}}");
      server.patch(secrets + "/memberlist", "{'stringData':{'secretkey':'two'}}");
      await().until(() -> keys.equals(List.of("one", "two")));
      server.killServer();
      await().until(() -> watch.status().state() == KindStatus.State.LOST);
      server.startServer();
      await().until(() -> watch.status().state() == KindStatus.State.WATCHING);
      long watches = watch.status().watches();
      await().during(Duration.ofSeconds(1)).until(() -> watch.status().watches() == watches);
      server.delete(secrets + "/memberlist");
      await().until(() -> watch.status().objects() == 0);
      assertThat(keys).hasSize(2);
      assertThat(speaker.requests()).doesNotContainKey("list");
    }
  }

  @Test
  void anAuthorityThatOnlyTheJdkTrustsVouchesForNoApiServer() throws Exception {
    Path store = folder.resolve("cacerts");
    try (OutputStream out = Files.newOutputStream(store)) {
      CertUtils.createTrustStore(null, server.certificate().toString(), null, null)
          .store(out, "changeit".toCharArray());
    }
    Path other = Files.writeString(folder.resolve("other.crt"), ApiTrustTest.ONE);
    var access = new KubeAccess.Server(api.uri(""), other, folder.resolve("admin"));
    System.setProperty("javax.net.ssl.trustStore", store.toString());
    try (ApiConnection misled = new ApiConnection(access, TIMES)) {
      assertThatThrownBy(() -> misled.get(SERVICES, 5_000, 5_000).close())
          .hasMessageContaining("certification path");
    } finally {
      System.clearProperty("javax.net.ssl.trustStore");
    }
  }

  @Test
  void watchesShareOneConnectionAndLeaveItWhenItIsDead() throws IOException {
    blackHole(new ConnectionMonitor.Times(200, 1_000, 10_000), Duration.ZERO);
  }

  @Test
  void aWatchThatIsNotReadHoldsUpNoOtherAndLosesNothing() throws IOException {
    String maps = "/api/v1/namespaces/default/configmaps";
    int bytes = 900_000;
    try (InputStream unread = api.get(maps + "?watch=true&resourceVersion=0", 20_000, 0)) {
      server.create(maps, "{'metadata':{'name':'large'},'data':{'a':'" + "x".repeat(bytes) + "'}}");
      create("beside");
      await().until(() -> !snapshots.getLast().services().isEmpty());
      assertThat(unread.readNBytes(bytes)).hasSize(bytes);
    } finally {
      server.delete(SERVICES + "/beside");
    }
  }

  /** The connection dies right after a ping, which is the worst case. */
  @Tag("long")
  @RepeatedTest(3)
  void aChangeBehindADeadConnectionIsSeenWithin15Seconds() throws IOException {
    Duration took = blackHole(ConnectionMonitor.Times.DEFAULTS, Duration.ofMillis(50));
    System.out.println("from the black hole to the next snapshot: " + took.toMillis() + " ms");
    assertThat(took).isLessThan(Duration.ofSeconds(15));
  }

  private Duration blackHole(ConnectionMonitor.Times pings, Duration afterPing) throws IOException {
    List<Snapshot> seen = new CopyOnWriteArrayList<>();
    KubeTimes times = KubeTimes.DEFAULTS;
    var settings =
        new KubeSettings("default", "default", "app=x", ModelRules.DEFAULTS.annotations(), times);
    try (var relay = new TcpRelay("127.0.0.1", server.port());
        var relayed = new ApiConnection(kubeconfig("127.0.0.1", relay, ""), times, pings);
        var behind = new KubeSource(relayed, settings, seen::add, broken::add)) {
      behind.start();
      await().until(() -> !seen.isEmpty() && behind.status().connected() && relay.open() == 1);
      Long before = relayed.requests().get("ping");
      await()
          .pollInterval(Duration.ofMillis(10))
          .until(() -> !Objects.equals(relayed.requests().get("ping"), before));
      await().pollDelay(afterPing).until(() -> true);
      relay.blackHoleExisting();
      long begin = System.nanoTime();
      create("hidden");
      await().until(() -> !seen.getLast().services().isEmpty());
      Duration took = Duration.ofNanos(System.nanoTime() - begin);
      await().until(() -> behind.status().connected() && relay.open() == 1);
      assertThat(behind.status().kinds())
          .filteredOn(kind -> kind.state() == KindStatus.State.WATCHING)
          .hasSizeGreaterThanOrEqualTo(4)
          .allMatch(kind -> kind.lists() == 1 && kind.watches() > 1);
      server.delete(SERVICES + "/hidden");
      return took;
    }
  }

  @Test
  void tlsServerNameReplacesTheHostInSniAndInTheCertificateCheck() throws IOException {
    String other = TcpRelay.OTHER_ADDRESS;
    try (var unnamed = new TcpRelay(other, server.port());
        var named = new TcpRelay("127.0.0.1", server.port())) {
      assertThatThrownBy(() -> list(kubeconfig(other, unnamed, ""))).hasMessageContaining(other);
      list(kubeconfig(other, unnamed, "kubernetes.default"));
      assertThat(unnamed.lastHello()).contains("kubernetes.default");
      list(kubeconfig(other, unnamed, "127.0.0.1"));

      list(kubeconfig("localhost", named, "kubernetes"));
      assertThat(named.lastHello()).contains("kubernetes").doesNotContain("localhost");
      assertThatThrownBy(() -> list(kubeconfig("127.0.0.1", named, "wrong.example")))
          .hasMessageContaining("wrong.example");
    }
  }

  private static KubeAccess kubeconfig(String host, TcpRelay relay, String name)
      throws IOException {
    return KubeconfigTest.write(
        folder,
        "server: 'https://%s:%s', certificate-authority: '%s', tls-server-name: '%s'"
            .formatted(host, relay.port(), server.certificate(), name),
        "tokenFile: admin");
  }

  private static void list(KubeAccess access) throws IOException {
    try (ApiConnection connection = new ApiConnection(access, TIMES)) {
      connection.get(SERVICES, 5_000, 5_000).close();
    }
  }

  private List<String> ingress() {
    return snapshots.getLast().services().values().stream()
        .flatMap(service -> service.ingress().stream())
        .toList();
  }

  private static void create(String service) {
    server.create(
        SERVICES,
        "{'metadata':{'name':'"
            + service
            + "'},'spec':{'type':'LoadBalancer','ports':[{'port':80}]}}");
  }

  private static void assign(String service, String ip) {
    server.patch(
        SERVICES + "/" + service + "/status",
        "{'status':{'loadBalancer':{'ingress':[{'ip':'" + ip + "'}]}}}");
  }

  private static void define(String kind, String plural) {
    server.create(
        CRDS,
        ("{'metadata':{'name':'%1$s.metallb.io'},'spec':{'group':'metallb.io',"
                + "'names':{'kind':'%2$s','plural':'%1$s'},'scope':'Namespaced','versions':["
                + "{'name':'v1beta1','served':true,'storage':true,'schema':{'openAPIV3Schema':"
                + "{'type':'object','x-kubernetes-preserve-unknown-fields':true}}}]}}")
            .formatted(plural, kind));
  }

  private static void allowSecret() {
    String rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/starling-system/";
    server.create(
        rbac + "roles",
        "{'metadata':{'name':'speaker'},'rules':[{'apiGroups':[''],'resources':['secrets'],"
            + "'resourceNames':['memberlist'],'verbs':['get','watch']}]}");
    server.create(
        rbac + "rolebindings",
        "{'metadata':{'name':'speaker'},'roleRef':{'apiGroup':'rbac.authorization.k8s.io',"
            + "'kind':'Role','name':'speaker'},'subjects':[{'kind':'User','name':'speaker',"
            + "'apiGroup':'rbac.authorization.k8s.io'}]}");
  }
}
