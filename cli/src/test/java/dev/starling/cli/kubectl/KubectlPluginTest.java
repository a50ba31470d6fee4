package dev.starling.cli.kubectl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.cli.Console;
import dev.starling.cli.Starling;
import dev.starling.election.ServiceIp;
import dev.starling.kube.accept.AcceptedLease;
import dev.starling.kube.accept.rules.Accepted;
import dev.starling.kube.accept.rules.AcceptedCodec;
import dev.starling.kube.accept.rules.Configuration;
import dev.starling.kube.client.json.JsonBody;
import dev.starling.kube.model.AddressPool;
import dev.starling.kube.model.AdvertisedPool;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.bgp.BgpObjects;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The choice of a speaker and the errors. HelmInstallIT runs the plugin on a real cluster. */
@Tag("timed")
final class KubectlPluginTest {
  private static final String CLUSTER =
      """
      {"majority": true, "nodes": [
        {"name": "n1", "report": {"settings": {"values": {"kubernetes.drainAnnotation": "a.b/c"}}}},
        {"name": "n2", "report": {"settings": {"values": {"kubernetes.drainAnnotation": ""}}}},
        {"name": "n3", "report": null}]}
      """;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private StandInCluster cluster;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    cluster = new StandInCluster(folder);
    cluster.routes.put("/status", "{\"node\":\"any\"}");
    cluster.routes.put("/api/cluster", CLUSTER);
    cluster.routes.put("/api/simulate", "{\"down\":[\"n1\"],\"lostCount\":0}");
    cluster.routes.put("/api/ips", "{\"ips\":[]}");
  }

  @AfterEach
  void leavesNoProcess() throws IOException {
    cluster.close();
    assertThat(cluster.running()).isEmpty();
  }

  @Test
  void forwardsToTheFirstReadySpeakerWithKubectlsOptions() throws IOException {
    cluster.pod("lb", "n1", "Running", false);
    cluster.ready("n3", "n2");

    assertThat(run("--context prod status --json --kubeconfig=/k")).isZero();

    assertThat(out).hasToString("{\"node\":\"any\"}\n");
    assertThat(err.toString()).isEmpty();
    assertThat(cluster.calls()).allMatch(call -> call.startsWith("--context=prod --kubeconfig=/k"));
    assertThat(cluster.calls().getFirst()).endsWith("--all-namespaces");
    assertThat(cluster.calls().get(1))
        .endsWith("port-forward --namespace=lb --address=127.0.0.1 pod/speaker-n2 :7474");
  }

  @Test
  void passesArgumentsAndTheExitCodeThrough() throws IOException {
    cluster.ready("n1", "n2");
    cluster.routes.put("/api/why", "{\"summary\":\"No endpoints.\",\"found\":true}");

    assertThat(run("why --via n2 shop/web -n lb")).isEqualTo(3);

    assertThat(out.toString()).contains("No endpoints.");
    assertThat(cluster.requests).contains("/api/why?q=shop%2Fweb");
    assertThat(cluster.calls().getFirst()).endsWith("--namespace=lb");
    assertThat(cluster.calls().getLast()).contains("speaker-n2");
  }

  @Test
  void aBundleHasWhatADeadSpeakerLeftAndNoSecret() throws IOException {
    cluster.pod("lb", "n1", "Running", false);
    cluster.ready("n2", "n3", "n4", "n5");
    cluster.when("exec.*speaker-n1", "echo 'error: container not found' >&2; false");
    cluster.when("exec.*speaker-n2", "echo \"starling: unknown command 'bundle'\" >&2; false");
    cluster.when("exec.*bundle --output=-", "echo its own bundle");
    cluster.when("logs.*previous=true speaker-n1", "echo 'f.yaml:2:1: unknown key s3cr'");
    cluster.when("get configmap", "echo '{port: 81, bgp: {password: s3cr}} # s3cr'");
    cluster.forbid("get events");

    assertThat(run("bundle -o -")).isZero();

    assertThat(out.toString())
        .doesNotContain("s3cr")
        .contains("OOMKilled", "port: 81", "speaker on n3 =====\nits own bundle")
        .contains("previous log of speaker on n1 =====\nf.yaml:2:1: unknown key <hidden>")
        .contains("- speaker on n1: kubectl: error: container not found")
        .contains("unknown command 'bundle'", "- Events: you need", "- 1 more speaker");
    assertThat(cluster.calls()).noneMatch(call -> call.contains("secret"));
  }

  @Test
  void aBundleWithoutPodsHasTheEvents() throws IOException {
    cluster.when("get events --namespace=starling-system", "echo violates PodSecurity");

    assertThat(run("bundle -o -")).isZero();

    assertThat(out.toString()).contains("- Pods: no Pod has the labels", "violates PodSecurity");
  }

  @Test
  void skipsANodeThatHangsAndOneThatFails() throws IOException {
    cluster.ready("n1", "n2", "n3");
    cluster.when("speaker-n1", "exec sleep 60");
    cluster.when("speaker-n2", "echo 'error: no route to host' >&2; false");

    assertThat(run("status --json")).isZero();

    assertThat(err.toString()).contains("no answer from n1; asking the speaker on n3");
  }

  @Test
  void namesEachFailureWhenNoSpeakerAnswers() throws IOException {
    cluster.ready("n1", "n2");
    cluster.when("port-forward", "echo 'error: no route to host' >&2; false");

    assertFails("status", 1, "n1 (kubectl: error: no route to host), n2 (");
  }

  @Test
  void spreadsItsAttemptsOverALargeCluster() {
    List<DaemonSetPod> pods =
        IntStream.range(0, 80)
            .mapToObj(i -> new DaemonSetPod("", "", "n" + i, 1, true, true))
            .toList();

    assertThat(SpeakerRace.order(pods))
        .extracting(DaemonSetPod::node)
        .containsExactly("n0", "n10", "n20", "n30", "n40", "n50", "n60", "n70");
  }

  @Test
  void triesTheUsualNamespacesWithoutTheRightToListAllPods() throws IOException {
    cluster.pod("metallb-system", "n1", "Running", true);
    cluster.forbid("all-namespaces|starling-system");

    assertThat(run("status --json")).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "get pods, status, list pods in all namespaces",
    "get pods, status -n lb, list pods in the namespace lb",
    "port-forward, status, get pods and create pods/portforward in the namespace lb",
    "exec, doctor, get pods and create pods/exec in the namespace lb",
    "annotate, drain n1, get and patch nodes"
  })
  void namesAMissingPermission(String call, String command, String right) throws IOException {
    cluster.ready("n1", "n2");
    cluster.forbid(call);

    assertFails(command, 1, "you need the permission to " + right);
    assertThat(cluster.calls()).noneMatch(each -> each.contains("speaker-n2"));
  }

  @ParameterizedTest
  @CsvSource({
    "status --via n9, 1, 'no speaker on the node n9; there are some on n1, n2'",
    "status --via n2, 1, no speaker is running on n2",
    "why web, 1, the speaker on n1 has no /api/why; upgrade",
    "drain n2, 1, the speaker on n2 has no kubernetes.drainAnnotation",
    "drain n9, 2, the speakers know no node n9",
    "drain -- --all, 2, is not the name of a Node",
    "drain n1 --context=, 2, --context is empty",
    "status --output xml, 2, xml is none of table",
    "status --address a:1, 2, unknown option",
    "page --port 70000, 2, --port",
    "speaker, 2, unknown command"
  })
  void explainsAMistake(String command, int code, String message) throws IOException {
    cluster.ready("n1");
    cluster.pod("lb", "n2", "Pending", false);

    assertFails(command, code, message);
    assertThat(cluster.calls()).noneMatch(call -> call.contains("annotate"));
  }

  @Test
  void explainsAFailedSearch() throws IOException {
    assertFails("status", 1, "no Pod has the labels");
    assertFails("why web -n shop", 1, "--namespace is that of the speakers");
    cluster.pod("a", "n1", "Running", true);
    cluster.pod("b", "n2", "Running", true);
    assertFails("status", 1, "in the namespaces a, b; choose one");
    cluster.when("get pods", "echo '{\"items'");
    assertFails("status", 1, "no valid JSON");
    Files.delete(cluster.kubectl());
    assertFails("status", 1, "add it to PATH");
  }

  @Test
  void drainsANodeThatIsDownWithItsPeersAnnotation() throws IOException {
    cluster.ready("n1");

    assertThat(run("drain node/n3")).as("%s%s", out, err).isZero();

    assertThat(cluster.calls()).contains("annotate node n3 a.b/c=true --overwrite");
  }

  @Test
  void runsDoctorInThePodOfALiveNode() throws IOException {
    cluster.ready("n1", "n2");
    cluster.when("speaker-n1", "echo 'error: no route to host' >&2; false");
    cluster.when("doctor", "echo {}; echo 'command terminated with exit code 3' >&2; exit 3");

    assertThat(run("doctor --json")).isEqualTo(3);

    assertThat(out).hasToString("{}\n");
    assertThat(err.toString()).contains("running on the node n2").doesNotContain("terminated");
    assertThat(cluster.calls().getLast())
        .isEqualTo("exec --namespace=lb --container=speaker speaker-n2 -- starling doctor --json");
  }

  @Test
  void thePageKeepsItsAddressWhenItsSpeakerIsLost() throws IOException, InterruptedException {
    cluster.ready("n1", "n2");
    Thread page = Thread.ofPlatform().start(() -> run("page"));
    try {
      await().until(() -> err.toString().contains("forwarding to the speaker on n1"));
      assertThat(out).hasToString("http://127.0.0.1:" + cluster.port() + "/\n");

      cluster.running().forEach(ProcessHandle::destroy);

      await().until(() -> err.toString().contains("now connected to the one on n2"));
      assertThat(cluster.calls().getLast()).endsWith("speaker-n2 " + cluster.port() + ":7474");
    } finally {
      page.interrupt();
      page.join();
    }
  }

  @Test
  void migrateTakesNoFailedReadForAnEmptyCluster() throws IOException {
    cluster.when("=denied get cilium", "echo 'x is forbidden: User me' >&2; false");
    cluster.when("=down get nodes", "echo 'connection refused' >&2; false");
    cluster.when("=cut get", "echo '{\"items\": [hunter2'");
    cluster.when("=blank get", "true");
    cluster.when("get", "echo '{\"items\": []}'");

    assertFails("migrate --context denied", 1, "permission to list ciliumloadbalancerippools");
    assertFails("migrate --context down", 1, "connection refused");
    assertFails("migrate --context cut", 1, "printed no JSON");
    assertThat(err.toString()).doesNotContain("hunter2");
    assertFails("migrate --context blank", 1, "printed no list");
    assertFails("migrate -o values", 1, "found no MetalLB, kube-vip or Cilium");
    assertFails("migrate -o yaml", 2, "not report, values or cleanup");
    assertFails("migrate -n a/b", 2, "not the name of a namespace");
  }

  /** The pool old has lost the IPs of a, b and moved, and c has lost only an advertisement. */
  private void keepIps() throws IOException {
    Map<String, Accepted.Kept> kept = new TreeMap<>();
    List<String> services = new ArrayList<>();
    for (String row :
        List.of("a old 1 1", "b old 2 2", "c lan 200 200", "d two 4 4", "moved old 5 201")) {
      String[] words = row.split(" ", -1);
      var pool = new AdvertisedPool(pool(words[1]), false, List.of(), List.of());
      kept.put(words[0], new Accepted.Kept(List.of(ServiceIp.of("192.0.2." + words[2])), pool));
      services.add(
          """
          {"metadata": {"namespace": "shop", "name": "%s", "uid": "%1$s", "resourceVersion": "7"},
           "status": {"loadBalancer": {"ingress": [{"ip": "192.0.2.%s"}]}}}"""
              .formatted(words[0], words[3]));
    }
    var objects = new Snapshot.MetalLb(new TreeMap<>(Map.of("lan", pool("lan"))), new TreeMap<>());
    String text =
        AcceptedCodec.write(
            new Accepted(Configuration.of(objects, BgpObjects.NONE, List.of()), kept, Map.of()));
    var annotations = JsonBody.of("annotations", JsonBody.of(AcceptedLease.ANNOTATION, text));
    cluster.ready("n1");
    cluster.when(
        "get leases.*/starling-accepted --namespace=lb",
        "printf %s '" + JsonBody.of("metadata", annotations).text() + "'");
    cluster.when("get services", "echo '{\"items\": [" + String.join(",", services) + "]}'");
  }

  private static AddressPool pool(String name) {
    return new AddressPool(name, new TreeMap<>(), new TreeMap<>(), List.of("192.0.2.128/25"));
  }

  private List<String> patches() throws IOException {
    return cluster.calls().stream().filter(call -> call.startsWith("patch")).toList();
  }

  @Test
  void releaseClearsOnlyTheServicesThatKeepAnIpOfThatPool() throws IOException {
    keepIps();
    assertThat(run("release old --dry-run")).isZero();
    assertThat(run("release odl")).isEqualTo(3);
    assertThat(run("release lan")).isEqualTo(3);
    assertThat(out.toString())
        .contains(
            "Would release 192.0.2.2 of shop/b.", "kept IPs: old, two.", "lost advertisement");
    assertThat(patches()).isEmpty();

    assertThat(run("release old")).isZero();
    assertThat(patches())
        .hasSize(2)
        .first()
        .asString()
        .startsWith("patch service/a --namespace=shop --subresource=status")
        .contains("\"resourceVersion\":\"7\"", "\"loadBalancer\":null");
  }

  @Test
  void releaseGoesOnAfterAServiceThatHasChanged() throws IOException {
    keepIps();
    cluster.when("patch service/a", "echo 'error: the object has been modified' >&2; false");
    assertThat(run("release old")).isEqualTo(1);
    assertThat(out).hasToString("Released 192.0.2.2 of shop/b.\n");
    assertThat(err.toString()).contains("shop/a", "modified", "1 of 2 Services keep");
  }

  @Test
  void releaseNamesAMissingLeaseAndAMissingPermission() throws IOException {
    cluster.ready("n1");
    cluster.forbid("context=denied get leases");
    assertFails("release old", 1, "the speakers have not written it");
    assertFails("release old --context denied", 1, "permission to get the Lease lb/starling-");
  }

  private void assertFails(String command, int code, String message) {
    err.getBuffer().setLength(0);
    assertThat(run(command)).as("%s", err).isEqualTo(code);
    assertThat(err.toString()).startsWith("kubectl starling").contains(message);
    assertThat(out.toString()).isEmpty();
  }

  private int run(String command) {
    return new Starling(_ -> 0, _ -> null, "test")
        .asPlugin(cluster.kubectl().toString())
        .run(new Console(new PrintWriter(out), new PrintWriter(err)), command.split(" ", -1));
  }
}
