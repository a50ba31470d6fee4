package dev.starling.chaos.kube.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Needs;
import dev.starling.chaos.Steps;
import dev.starling.chaos.kube.Helm;
import dev.starling.chaos.kube.Images;
import dev.starling.chaos.kube.KubeNeeds;
import dev.starling.chaos.kube.Outcome;
import dev.starling.chaos.kube.SpeakerImage;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Network;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Marking on real kubelets, with the README's install and Kubernetes' default of 50 s. The power
 * cut is last: it is final.
 */
@Steps
@Tag("kubernetes")
@Tag("alone")
class DeadNodesIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String ACCOUNT =
      "--as=system:serviceaccount:starling-system:starling-speaker";
  private static final String MARK =
      "{\"type\":\"Ready\",\"status\":\"False\",\"reason\":\"StarlingDeadNode\"}";

  private static final String ROLE = "starling-speaker-dead-nodes";

  /** A Pod on each node, behind a Service that wants marks and one that opts out. */
  private static final String OPTED_OUT =
      """
      {apiVersion: v1, kind: Namespace, metadata: {name: spared}}
      ---
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: db, namespace: spared}
      spec:
        selector: {matchLabels: {app: db}}
        template:
          metadata: {labels: {app: db}}
          spec: {containers: [{name: db, image: "%s"}]}
      """
              .formatted(Images.PAUSE)
          + serviceOfDb("true")
          + serviceOfDb("false");

  private @Nullable KubeLab started;

  private KubeLab lab;
  private DeadNodeLab marking;
  private String bystander;

  @BeforeAll
  void install() throws IOException, InterruptedException {
    KubeNeeds.assumeNodes();
    Helm.assume(4);
    SpeakerImage.assumeMade();
    lab = DeadNodeLab.start(KubeLabSetup.find(Needs.home()));
    started = lab;
    marking = new DeadNodeLab(lab);
    marking.installChart();
    lab.kubectl().run("delete", "clusterrolebinding", ROLE);
    lab.kubectl().apply(OPTED_OUT);
    marking.deploy();
    bystander = marking.others(lab.plan().firstOwner()).getLast();
  }

  @AfterAll
  void remove() {
    if (started != null) {
      started.close();
    }
  }

  @Test
  @Order(1)
  void aMissingRightIsReportedBeforeANodeDies() {
    try {
      awaitLog(lab.plan().nodes(), Instant.EPOCH, "may not patch pods/status in default");
      String doctor = "exec -n starling-system ds/starling-speaker -- starling doctor";
      assertThat(lab.kubectl().attempt(List.of(doctor.split(" ", -1)), "").output())
          .containsIgnoringWhitespaces("may not patch pods/status in all namespaces")
          .containsIgnoringWhitespaces("clusterrolebinding " + ROLE + " --clusterrole=" + ROLE);
    } finally {
      bindRole("rolebinding");
    }
  }

  @Test
  @Order(2)
  void theSpeakersMayMakeOneChangeInOneNamespace() {
    String pod = podOn(bystander);
    String mark = "\"status\":{\"conditions\":[" + MARK + "]}";
    // kubectl reads an object before it patches it.
    lab.kubectl().run("create", "role", "read", "--verb=get", "--resource=pods,pods/status");
    lab.kubectl()
        .run(
            "create",
            "rolebinding",
            "read",
            "--role=read",
            "--serviceaccount=starling-system:starling-speaker");
    Patience.await(
        "the role is bound",
        LIMIT,
        () -> patch(pod, mark).isSuccess(),
        () -> patch(pod, mark).error());

    Map<String, String> refused =
        Map.of(
            mark.replace("False", "True"),
            "only to False",
            mark.replace("StarlingDeadNode", "Other"),
            "only to False",
            mark.replace("[", "[{\"type\":\"PodScheduled\",\"status\":\"False\"},"),
            "no condition but",
            mark.replace("]", "],\"phase\":\"Failed\""),
            "nothing in the status",
            mark.replace("]", "],\"podIP\":\"192.0.2.1\",\"podIPs\":null"),
            "nothing in the status",
            mark.replace("]", "],\"startTime\":null"),
            "nothing in the status",
            mark + ",\"metadata\":{\"labels\":{\"app\":\"other\"}}",
            "a Pod's metadata",
            mark + ",\"metadata\":{\"labels\":null}",
            "a Pod's metadata",
            mark + ",\"metadata\":{\"uid\":\"another\"}",
            "metadata.uid");
    refused.forEach((body, why) -> assertThat(patch(pod, body).error()).as(body).contains(why));
    lab.kubectl().run("delete", "rolebinding", "read");
    List<String> elsewhere =
        List.of(
            "auth", "can-i", "patch", "pods", "--subresource=status", "-n", "kube-system", ACCOUNT);
    assertThat(lab.kubectl().attempt(elsewhere, "").output()).startsWith("no");
    lab.kubectl().run("delete", "rolebinding", ROLE);
    bindRole("clusterrolebinding");
  }

  /** The kernel ends each fault, so a busy machine cannot prolong it. */
  @Test
  @Order(3)
  void aFirewallReloadOrAPauseOfTheSwitchLeadsToNoMark() {
    Network network = lab.cluster().network();
    String owner = lab.plan().firstOwner();
    Duration second = Duration.ofSeconds(1);
    Instant before = Instant.now();
    List<Runnable> faults =
        List.of(
            () -> network.reloadFirewall(owner, second),
            () -> network.pauseSwitch(second),
            () -> pausePort(owner, second.dividedBy(2)),
            () -> pausePort(bystander, second));
    for (Runnable fault : faults) {
      awaitSteady();
      fault.run();
      // A mark would follow within this time.
      Patience.pause(1_000);
    }
    awaitSteady();

    List<String> log = marking.log(lab.plan().nodes(), before);
    System.out.println(String.join("\n", log));
    assertThat(log).noneMatch(line -> line.contains("two speakers find"));
    assertThat(podsWith("DeadNodeMarked")).isEmpty();
  }

  @Test
  @Order(4)
  @Tag("long")
  void aReplacedKilledOrFrozenSpeakerOnALivingHostLeadsToNoMark() {
    awaitSteady();
    Instant replaced = Instant.now();
    lab.kubectl()
        .run(
            "delete",
            "pods",
            "-n",
            Installation.NAMESPACE,
            "--field-selector=spec.nodeName=" + bystander);
    awaitLog(marking.others(bystander), replaced, "not marking the Pods of " + bystander);

    awaitSteady();
    Instant killed = Instant.now();
    Command.run(List.of("kill", "-KILL", speakerPid(bystander)));
    awaitLog(marking.others(bystander), killed, "not marking the Pods of " + bystander);

    awaitSteady();
    Instant frozen = Instant.now();
    String pid = speakerPid(bystander);
    Command.run(List.of("kill", "-STOP", pid));
    try {
      awaitLog(marking.others(bystander), frozen, bystander + ": its host answers probes");
    } finally {
      Command.run(List.of("kill", "-CONT", pid));
    }
    assertThat(podsWith("DeadNodeMarked")).isEmpty();
  }

  /** The node keeps the API server, so it could mark the others, and its kubelet objects. */
  @Test
  @Order(5)
  @Tag("long")
  void onlyTheMajorityMarksAndAMarkThatIsTakenBackPausesTheNode() {
    String pod = podOn(bystander);
    List<String> majority = marking.others(bystander);
    awaitSteady();
    Instant first = Instant.now();
    try {
      partition();
      awaitLog(majority, first, "marked Pod default/" + pod);
      awaitLog(majority, first, "Pod default/" + pod + " is ready again");
      assertThat(readiness(pod)).isEqualTo("True");
      awaitLog(List.of(bystander), first, "not marking the Pods of ");
      lab.cluster().network().heal();

      awaitSteady();
      Instant second = Instant.now();
      partition();
      awaitLog(majority, second, "took a mark back in the last five minutes");
    } finally {
      lab.cluster().network().heal();
    }
    assertThat(podsWith("DeadNodeMarked")).containsExactly(pod);
    assertThat(podsWith("DeadNodeMarkTakenBack")).containsExactly(pod);
    assertThat(marking.log(List.of(bystander), first))
        .noneMatch(line -> line.contains("marked Pod"));
  }

  @Test
  @Order(6)
  void connectionsStopFailingLongBeforeKubernetesMissesTheNode() {
    String victim = lab.plan().firstOwner();
    String pod = podOn(victim);
    awaitSteady();
    Instant before = Instant.now();

    DeadNodeLab.Cut cut = marking.cut(victim);

    List<String> log = marking.log(marking.others(victim), before);
    System.out.println(cut + "\n" + String.join("\n", log));
    assertThat(cut.lastFailed()).as("%s", log).isLessThan(15_000);
    assertThat(cut.failed()).isPositive();
    assertThat(cut.nodeStillReady()).isTrue();
    assertThat(readiness(pod)).isEqualTo("False StarlingDeadNode");
    assertThat(podsWith("DeadNodeMarked")).contains(pod);
    String ready = "-o=jsonpath={.items[*].status.conditions[?(@.type==\"Ready\")].status}";
    assertThat(lab.kubectl().run("get", "pods", "-n", "spared", ready)).isEqualTo("True True True");
  }

  /** Its class is another, so it needs no IP of the lab's pool. */
  private static String serviceOfDb(String marks) {
    return """
        ---
        apiVersion: v1
        kind: Service
        metadata:
          name: db-%1$s
          namespace: spared
          annotations: {starling.dev/mark-dead-pods: "%1$s"}
        spec:
          type: LoadBalancer
          loadBalancerClass: example.com/other
          selector: {app: db}
          ports: [{port: 80}]
        """
        .formatted(marks);
  }

  private void bindRole(String kind) {
    String account = "--serviceaccount=" + Installation.NAMESPACE + ":starling-speaker";
    lab.kubectl().run("create", kind, ROLE, "--clusterrole=" + ROLE, account);
  }

  private void pausePort(String node, Duration time) {
    String rules =
        """
        table bridge paused {
          set ports { type ifname; flags timeout; elements = { "%s" timeout %sms }; }
          chain in { type filter hook prerouting priority 0; iifname @ports drop; }
          chain out { type filter hook postrouting priority 0; oifname @ports drop; }
        }
        """
            .formatted(node, time.toMillis());
    lab.cluster().network().rule(rules);
    Patience.pause(time.toMillis());
    lab.cluster().network().rule("delete table bridge paused\n");
  }

  private void awaitSteady() {
    Patience.await(
        "one view of all nodes",
        LIMIT.multipliedBy(2),
        () ->
            lab.plan().nodes().stream()
                .allMatch(
                    node ->
                        lab.status(node)
                            .filter(
                                it -> it.isServing() && it.members().size() == KubeLabSetup.NODES)
                            .isPresent()),
        lab::describe);
    marking.awaitServed();
  }

  private void partition() {
    lab.cluster()
        .network()
        .rule(
            marking.others(bystander).stream()
                .map(other -> Network.part(bystander, other))
                .collect(Collectors.joining()));
  }

  private void awaitLog(List<String> nodes, Instant since, String text) {
    Patience.await(
        nodes + " log: " + text,
        LIMIT,
        () -> {
          boolean found = marking.log(nodes, since).stream().anyMatch(line -> line.contains(text));
          Patience.pause(found ? 0 : 500);
          return found;
        },
        () -> String.join("\n", marking.log(nodes, since)));
  }

  private Outcome patch(String pod, String fields) {
    String command = "patch pod " + pod + " --subresource=status --dry-run=server " + ACCOUNT;
    return lab.kubectl().attempt(List.of((command + " -p {" + fields + "}").split(" ", -1)), "");
  }

  private String podOn(String node) {
    return lab.kubectl()
        .run(
            "get",
            "pods",
            "--field-selector=spec.nodeName=" + node,
            "-o=jsonpath={.items[0].metadata.name}");
  }

  private String readiness(String pod) {
    String ready = "{.status.conditions[?(@.type==\"Ready\")]";
    return lab.kubectl()
        .run("get", "pod", pod, "-o=jsonpath=" + ready + ".status} " + ready + ".reason}")
        .strip();
  }

  private List<String> podsWith(String reason) {
    String names = "-o=jsonpath={range .items[*]}{.involvedObject.name}{\"\\n\"}{end}";
    return lab.kubectl()
        .run("get", "events", "--field-selector=reason=" + reason, names)
        .lines()
        .toList();
  }

  private String speakerPid(String node) {
    String namespace = lab.cluster().network().node(node).name();
    return Command.run(List.of("ip", "netns", "pids", namespace))
        .lines()
        .filter(
            pid ->
                ProcessHandle.of(Long.parseLong(pid))
                    .flatMap(process -> process.info().command())
                    .filter(command -> command.endsWith("/java"))
                    .isPresent())
        .findFirst()
        .orElseThrow();
  }
}
