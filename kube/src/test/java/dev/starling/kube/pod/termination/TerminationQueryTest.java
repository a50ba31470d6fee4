package dev.starling.kube.pod.termination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.client.ApiRefusedException;
import dev.starling.kube.client.json.ApiStatus;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.JsonTree;
import dev.starling.kube.pod.termination.Watched.Seen;
import dev.starling.kube.write.rules.OwnerPod;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;

@Tag("timed")
class TerminationQueryTest {
  private static final String DELETED = "'deletionTimestamp':'2026-01-01T00:00:00Z',";
  private static final String CORDON =
      "{'key':'node.kubernetes.io/unschedulable','effect':'NoSchedule'}";

  private static final Termination RESTART =
      new Termination(true, false, "the DaemonSet replaces the Pod");
  private static final Termination UNINSTALLED =
      new Termination(false, true, "the DaemonSet is deleted");
  private static final Duration SHORT = Duration.ofMillis(50);
  private static final Duration LONG = Duration.ofSeconds(30);

  private final List<String> paths = new CopyOnWriteArrayList<>();
  private volatile Watched watched = new Watched(Seen.NEVER, Seen.NEVER, Seen.NEVER);
  private String pod =
      "{'metadata':{"
          + DELETED
          + "'name':'p','uid':'p1','ownerReferences':[{'kind':'DaemonSet','name':'d','uid':'d1'}]},"
          + "'status':{'conditions':[]}}";
  private String node =
      "{'metadata':{'name':'n1','uid':'n',"
          + "'labels':{'os':'linux','rack':'7','edge':'','data':'a'}},"
          + "'spec':{'taints':[]},'status':{'conditions':[{'type':'Ready','status':'True'}]}}";
  private String daemonSet = "{'metadata':{'name':'d','uid':'d1'},'spec':{'template':{'spec':{}}}}";

  @Test
  void withoutWatchesARolloutIsARestartAndTakesThreeListsByName() throws InterruptedException {
    assertThat(ask()).isEqualTo(RESTART);
    assertThat(paths)
        .containsExactly(
            "/api/v1/namespaces/ns/pods?fieldSelector=metadata.name%3Dp",
            "/apis/apps/v1/namespaces/ns/daemonsets?fieldSelector=metadata.name%3Dd",
            "/api/v1/nodes?fieldSelector=metadata.name%3Dn1");
  }

  @Test
  void aSignalToAPodThatStaysIsAStop() throws InterruptedException {
    pod = pod.replace(DELETED, "");
    assertStop("the Pod is not deleted");
  }

  @Test
  void aGracefulShutdownIsAStopByEitherOfItsSigns() throws InterruptedException {
    String ready = node;
    node = node.replace("True", "False");
    assertStop("is shutting down");
    node = ready;
    String evicted = "{'type':'DisruptionTarget','status':'True','reason':'TerminationByKubelet'}";
    pod = pod.replace("'conditions':[", "'conditions':[" + evicted);
    assertStop("TerminationByKubelet");
  }

  @Test
  void aPodThatNothingReplacesStops() throws InterruptedException {
    String living = daemonSet;
    daemonSet = living.replace("'name'", DELETED + "'name'");
    assertStop("the DaemonSet is deleted");
    daemonSet = living.replace("d1", "d2");
    assertStop("the DaemonSet is deleted");
    daemonSet = "";
    assertStop("the DaemonSet is deleted");
    pod = pod.replace("DaemonSet", "ReplicaSet");
    assertStop("no DaemonSet");
    node = "";
    assertStop("the Node is deleted");
    pod = pod.replace("p1", "p2");
    assertStop("the Pod is gone");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'nodeSelector':{'os':'linux','edge':''} | true
          'nodeSelector':{'os':'other'}           | false
          'nodeSelector':{'absent':''}            | false
          'nodeSelector':{'data':'b'}             | false
          'nodeName':'n2'                         | false
          """)
  void theTemplateMustSelectTheNode(String field, boolean restart) throws InterruptedException {
    template(field);
    assertThat(ask().restart()).isEqualTo(restart);
  }

  @ParameterizedTest
  @CsvSource({
    "matchExpressions, os, In, linux, true",
    "matchExpressions, data, In, a, true",
    "matchExpressions, absent, In, linux, false",
    "matchExpressions, os, NotIn, linux, false",
    "matchExpressions, absent, NotIn, linux, true",
    "matchExpressions, edge, Exists, '', true",
    "matchExpressions, edge, DoesNotExist, '', false",
    "matchExpressions, rack, Gt, 6, true",
    "matchExpressions, rack, Lt, 10, true",
    "matchExpressions, rack, Lt, 7, false",
    "matchExpressions, os, Gt, 6, false",
    "matchExpressions, os, Unknown, linux, false",
    "matchFields, metadata.name, NotIn, n1, false",
    "matchFields, metadata.name, In, n1, true"
  })
  void theNodeMustMatchOneTermOfTheAffinity(
      String kind, String key, String operator, String value, boolean restart)
      throws InterruptedException {
    template(
        "'affinity':{'nodeAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':"
            + "{'nodeSelectorTerms':[{},{'%s':[{'key':'%s','operator':'%s','values':['%s']}]}]}}}"
                .formatted(kind, key, operator, value));
    assertThat(ask().restart()).isEqualTo(restart);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          NoSchedule       | {'key':'other','operator':'Exists'}              | false
          PreferNoSchedule | {'key':'other','operator':'Exists'}              | true
          NoExecute        | {'operator':'Exists'}                            | true
          NoExecute        | {'key':'k','value':'v'}                          | true
          NoExecute        | {'key':'k','value':'w'}                          | false
          NoExecute        | {'key':'k','value':'v','effect':'NoSchedule'}    | false
          """)
  void theTemplateMustTolerateEachTaintButACordon(String effect, String toleration, boolean restart)
      throws InterruptedException {
    taint(CORDON + ",{'key':'k','value':'v','effect':'" + effect + "'}");
    template("'tolerations':[" + toleration + "]");
    assertThat(ask().restart()).isEqualTo(restart);
  }

  @Test
  void aRefusalOrABrokenAnswerIsAStop() throws InterruptedException {
    Termination refused =
        ask(
            _ -> {
              throw new IOException("403 daemonsets.apps is forbidden");
            },
            Duration.ofSeconds(10));
    assertThat(refused)
        .isEqualTo(Termination.stop("cannot ask the API server: 403 daemonsets.apps is forbidden"));
    node = "{'metadata':";
    assertStop("cannot ask the API server");
  }

  @Test
  void aSilentServerIsAStopAtTheDeadline() throws InterruptedException {
    assertThat(ask(TerminationQueryTest::silent, SHORT))
        .isEqualTo(Termination.stop("the API server did not answer in 50 ms"));
  }

  @Test
  void watchesThatShowTheCauseNeedNoRequest() throws IOException, InterruptedException {
    watched = new Watched(open(pod), open(node), open(daemonSet));
    assertThat(ask()).isEqualTo(RESTART);
    watched = new Watched(open(pod), open(node.replace("True", "False")), open(daemonSet));
    assertStop("is shutting down");
    assertThat(paths).isEmpty();
  }

  @Test
  void anUninstallIsKnownWhateverHasBecomeOfThePod() throws IOException, InterruptedException {
    for (String own : List.of(pod, pod.replace(DELETED, ""), "{}")) {
      for (String gone : List.of("{}", daemonSet.replace("'name'", DELETED + "'name'"))) {
        watched = new Watched(open(own), open(node), open(gone));
        assertThat(ask()).isEqualTo(UNINSTALLED);
      }
    }
    watched = new Watched(open("{}"), open(node), open(daemonSet));
    assertThat(ask()).isEqualTo(Termination.stop("the Pod is gone"));
    assertThat(paths).isEmpty();
  }

  @Test
  void aWatchThatLagsIsOvertakenByTheRequest() throws IOException, InterruptedException {
    watched = new Watched(open(pod.replace(DELETED, "")), open(node), open(daemonSet));
    assertThat(ask()).isEqualTo(RESTART);
  }

  @Test
  void aWatchThatCatchesUpOvertakesASilentServer() throws IOException, InterruptedException {
    Watched later = new Watched(open(pod), open(node), open(daemonSet));
    watched = new Watched(open(pod.replace(DELETED, "")), open(node), open(daemonSet));
    TerminationQuery.Server server =
        path -> {
          watched = later;
          return silent(path);
        };
    assertThat(ask(server, LONG)).isEqualTo(RESTART);
  }

  @Test
  void aShutdownIsAStopWhetherTheServerAnswersOrNot() throws IOException, InterruptedException {
    pod = pod.replace(DELETED, "");
    watched = new Watched(open(pod), open(node), open(daemonSet));
    assertStop("the Pod is not deleted");
    assertThat(ask(TerminationQueryTest::silent, SHORT).restart()).isFalse();
  }

  @Test
  void aDaemonSetThatWasOnlyListedCountsOnlyIfTheServerIsAway()
      throws IOException, InterruptedException {
    watched = new Watched(open(pod), open(node), new Seen(open(daemonSet).object(), false));
    assertThat(ask(TerminationQueryTest::silent, SHORT)).isEqualTo(RESTART);
    assertThat(ask(refusing(503), LONG)).isEqualTo(RESTART);
    assertThat(ask(refusing(403), LONG).restart()).isFalse();
    daemonSet = "";
    assertThat(ask()).isEqualTo(UNINSTALLED);
  }

  private static TerminationQuery.Server refusing(int code) {
    return _ -> {
      throw new ApiRefusedException(new ApiStatus(code, "", 0));
    };
  }

  private static InputStream silent(String path) throws IOException {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    throw new InterruptedIOException(path);
  }

  private static Seen open(String object) throws IOException {
    try (JsonParser json =
        JsonStream.factory().createParser(ObjectReadContext.empty(), object.replace('\'', '"'))) {
      json.nextToken();
      return new Seen(JsonTree.readStrings(json), true);
    }
  }

  private void template(String fields) {
    daemonSet = daemonSet.replace("'spec':{}", "'spec':{" + fields + "}");
  }

  private void taint(String taints) {
    node = node.replace("'taints':[", "'taints':[" + taints);
  }

  private void assertStop(String reason) throws InterruptedException {
    Termination termination = ask();
    assertThat(termination.restart()).isFalse();
    assertThat(termination.reason()).contains(reason);
  }

  private Termination ask() throws InterruptedException {
    return ask(this::serve, LONG);
  }

  private Termination ask(TerminationQuery.Server server, Duration limit)
      throws InterruptedException {
    return new TerminationQuery(server, "ns", new OwnerPod("p", "p1"), "n1")
        .ask(() -> watched, limit);
  }

  private InputStream serve(String path) {
    paths.add(path);
    String item = path.contains("/pods") ? pod : path.contains("/nodes") ? node : daemonSet;
    return new ByteArrayInputStream(
        ("{'items':[" + item + "]}").replace('\'', '"').getBytes(UTF_8));
  }
}
