package dev.starling.kube.assign;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.claims.Reply;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.model.ServiceKey;
import dev.starling.kube.RealApi;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.ApiRequest;
import dev.starling.kube.client.ApiRequests;
import dev.starling.kube.client.KubeTimes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A real API server with MetalLB's kinds. In the JSON of a test, single quotes are double ones. */
final class AssignCluster {
  static final KubeTimes TIMES =
      new KubeTimes(5_000, 10_000, 20_000, 75_000, 300_000, 50, 200, 60_000, 300, 2_000, 20);
  static final String HOME = "starling-system";
  static final String SERVICES = "/api/v1/namespaces/shop/services";
  static final String POOLS = "/apis/metallb.io/v1beta1/namespaces/" + HOME + "/ipaddresspools";
  static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/" + HOME + "/leases";
  static final Path BASE_RIGHTS = Path.of("../kustomize/base/rbac.yaml");
  static final Path ASSIGN_RIGHTS = Path.of("../kustomize/components/assign/rbac.yaml");
  static final Path POD_RIGHTS = Path.of("../kustomize/components/read-pods/rbac.yaml");

  private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
  private static final Path CRDS =
      Path.of("../chaos-tests/src/main/resources/kube/metallb-crds.yaml");
  private static final Map<String, String> COLLECTIONS =
      Map.of(
          "CustomResourceDefinition", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
          "ClusterRole", RBAC + "clusterroles",
          "ClusterRoleBinding", RBAC + "clusterrolebindings",
          "Role", RBAC + "namespaces/" + HOME + "/roles",
          "RoleBinding", RBAC + "namespaces/" + HOME + "/rolebindings");

  final RealApi server;
  final ApiConnection admin;

  AssignCluster(Path folder) throws IOException {
    server = new RealApi(folder);
    admin = new ApiConnection(server.access("admin"), TIMES);
    for (String namespace : List.of(HOME, "shop", "elsewhere")) {
      server.create("/api/v1/namespaces", "{'metadata':{'name':'" + namespace + "'}}");
    }
    apply(CRDS);
    apply(BASE_RIGHTS);
    await().ignoreExceptions().until(() -> get(POOLS).contains("items"));
  }

  /** Creates the objects of a manifest, with the user {@code speaker} as the service account. */
  void apply(Path manifest) throws IOException {
    for (String object : Files.readString(manifest).split("(?m)^---$", -1)) {
      Matcher kind = Pattern.compile("(?m)^kind: (\\w+)").matcher(object);
      assertThat(kind.find()).isTrue();
      String yaml =
          object.replaceAll("kind: ServiceAccount(\\s+)name: \\S+", "kind: User$1name: speaker");
      String path = Objects.requireNonNull(COLLECTIONS.get(kind.group(1)));
      send(new ApiRequest("POST", path, "application/yaml", yaml));
    }
  }

  private String send(ApiRequest request) {
    try (InputStream in = new ApiRequests(admin, TIMES).open(request, TIMES.list())) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String get(String path) {
    return send(new ApiRequest("GET", path, "", ""));
  }

  static AssignOptions options(String node) {
    return new AssignOptions(node, HOME, HOME, List.of(""), /* events= */ true, TIMES);
  }

  RequestSender sender(ApiConnection api) {
    return new RequestSender(api, options("n0"), List::of, it -> it, _ -> Map.of());
  }

  void createPool(String name, String spec) {
    server.create(
        POOLS,
        "{'apiVersion':'metallb.io/v1beta1','kind':'IPAddressPool','metadata':{'name':'%s'},'spec':%s}"
            .formatted(name, spec));
  }

  void createService(String name) {
    createService(name, "", 80, "");
  }

  /** Creates a Service; {@code spec} is further fields, each with a leading comma. */
  void createService(String name, String annotations, int port, String spec) {
    server.create(
        SERVICES,
        """
        {'metadata':{'name':'%s','annotations':{%s}},'spec':{'type':'LoadBalancer',
         'allocateLoadBalancerNodePorts':false,'ports':[{'port':%s}]%s}}
        """
            .formatted(name, annotations, port, spec));
  }

  Service service(String name) {
    Reply reply = sender(admin).send(new Request.ReadService(new ServiceKey("shop", name)));
    assertThat(reply).isInstanceOf(Reply.Found.class);
    return ((Reply.Found) reply).service();
  }

  List<String> ips(String name) {
    return service(name).ips().stream().map(ServiceIp::text).toList();
  }

  void awaitIps(String name, String... ips) {
    await().untilAsserted(() -> assertThat(ips(name)).containsExactly(ips));
  }

  List<Claim> claims() {
    return ((Reply.Claims) sender(admin).send(new Request.ListClaims())).claims();
  }

  /** Waits for an Event about an object, and returns the list that has it. */
  String awaitEvent(String name, String reason) {
    String path =
        "/api/v1/events?fieldSelector=involvedObject.name%3D" + name + ",reason%3D" + reason;
    return await().until(() -> get(path), events -> events.contains("involvedObject"));
  }

  void clear() {
    List.of(SERVICES, POOLS, LEASES, "/api/v1/nodes").forEach(server::delete);
  }

  void close() throws InterruptedException {
    admin.close();
    server.close();
  }
}
