package dev.starling.speaker.report.why;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.Samples;
import dev.starling.speaker.core.SpeakerState;
import dev.starling.speaker.core.SpeakerStatus;
import dev.starling.speaker.core.SpeakerStatus.IpStatus;
import dev.starling.speaker.kube.model.NodeExclusion;
import dev.starling.speaker.source.ClusterService;
import dev.starling.speaker.status.json.JsonTree;
import java.io.IOException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ExplanationTest {
  @Test
  void theOwnerIsNamedWithItsLinkAndAMuteMemberIsMentioned() throws IOException {
    JsonTree answer = ask("10.0.0.80/32", List.of(), Map.of());
    assertThat(answer.flag("announced")).isTrue();
    assertThat(answer.text("summary"))
        .isEqualTo(
            "n1 answers ARP for 10.0.0.80 on eth0 (02:00:00:00:00:01), and has owned it for 1 s.");
    assertThat(answer.toString())
        .contains("n3 is passed over because the speaker is draining.", "n3 has not answered");
  }

  @Test
  void anIpWithoutACandidateHasARemedy() throws IOException {
    JsonTree answer = ask("svc/mail", List.of(), Map.of());
    assertThat(answer.flag("found")).isTrue();
    assertThat(answer.flag("announced")).isFalse();
    assertThat(answer.text("summary"))
        .isEqualTo("No node owns 10.0.0.81 because no node may own it.");
    assertThat(answer.toString()).contains("n1: Add the node to the service's nodes");
  }

  @Test
  void anIpWhoseOwnerDoesNotAnswerIsUnconfirmed() throws IOException {
    JsonTree answer = JsonTree.read(WhySamples.route().explain(Subject.of("far")).bytes());
    assertThat(answer.flag("announced")).isFalse();
    assertThat(answer.flag("unconfirmed")).isTrue();
    assertThat(answer.text("summary")).startsWith("n3 owns 10.0.0.99, but has not confirmed");
    assertThat(ask("mail", List.of(), Map.of()).flag("unconfirmed")).isFalse();
  }

  @Test
  void aWithheldRouteIsUnconfirmedWhileAMemberIsMute() throws IOException {
    SortedMap<String, JsonTree> facts = new TreeMap<>();
    facts.put("n1", JsonTree.read("{\"route\":{\"withheld\":\"unhealthy\"}}".getBytes(UTF_8)));
    assertThat(new IpExplanation("10.0.0.9", "n1", facts, List.of("n2")).isUnconfirmed()).isTrue();
    assertThat(new IpExplanation("10.0.0.9", "n1", facts, List.of()).isUnconfirmed()).isFalse();
  }

  @Test
  void anIpOfARestartingNodeIsAnnouncedWhileItsHolderAnswers() throws IOException {
    String held =
        "{'elected':true,'owner':'n2','graceMillis':20000,'excluded':{'n2':'NOT_A_MEMBER'}";
    SortedMap<String, JsonTree> facts = new TreeMap<>();
    facts.put("n1", JsonTree.read((held + "}").replace('\'', '"').getBytes(UTF_8)));
    var unanswered = new IpExplanation("10.0.0.9", "n1", facts, List.of());
    assertThat(unanswered.isAnnounced() || unanswered.isUnconfirmed()).isFalse();
    assertThat(new IpExplanation("10.0.0.9", "n1", facts, List.of("n3")).isUnconfirmed()).isTrue();

    facts.put("n3", JsonTree.read((held + ",'proxying':true}").replace('\'', '"').getBytes(UTF_8)));
    var answered = new IpExplanation("10.0.0.9", "n1", facts, List.of());
    assertThat(answered.isAnnounced()).isTrue();
    assertThat(answered.sentences().getFirst())
        .isEqualTo(
            "n2 keeps 10.0.0.9 while its speaker restarts, and n3 answers ARP with its MAC address.");
    assertThat(answered.remedies()).isEmpty();

    facts.put("n1", JsonTree.read("{\"elected\":true,\"owner\":\"n3\"}".getBytes(UTF_8)));
    var justStarted = new IpExplanation("10.0.0.9", "n1", facts, List.of());
    assertThat(justStarted.sentences()).isEqualTo(answered.sentences());
  }

  @Test
  void aHolderReportsThatItAnswers() {
    LocalState plain = WhySamples.state(List.of());
    var state =
        new LocalState(
            plain.status(),
            plain.services(),
            plain.links(),
            Samples.restarting("10.0.0.81"),
            List.of(),
            null);
    assertThat(new String(NodeAnswer.of(Subject.of("mail"), state, false).bytes(), UTF_8))
        .contains("\"graceMillis\":20000,\"proxying\":true");
    assertThat(new String(NodeAnswer.of(Subject.of("web"), state, false).bytes(), UTF_8))
        .doesNotContain("graceMillis");
  }

  @Test
  void membersThatElectDifferentOwnersAreNamed() throws IOException {
    String peer = "{'services':[{'name':'web'}],'ips':[{'ip':'10.0.0.80','owner':'n3'}]}";
    assertThat(ask("web", List.of(), Map.of("n3", peer.replace('\'', '"'))).toString())
        .contains("The members disagree on the owner: n1 elects n1; n3 elects n3.");
  }

  @Test
  void unknownAndAmbiguousNamesListTheNearOnes() throws IOException {
    assertThat(ask("wbe", List.of(), Map.of()).texts("near")).containsExactly("web");
    JsonTree answer = ask("db", List.of(withheld("a/db"), withheld("b/db")), Map.of());
    assertThat(answer.flag("found")).isFalse();
    assertThat(answer.texts("near")).containsExactly("a/db", "b/db");
  }

  @Test
  void aServiceOutsideThePlanIsFoundByItsIp() throws IOException {
    JsonTree answer = ask("[2001:DB8:0::9]", List.of(withheld("a/db")), Map.of());
    assertThat(answer.text("summary"))
        .isEqualTo("a/db is not announced because every node is excluded.");
    assertThat(answer.texts("sentences")).contains("n1 is excluded because the Node is cordoned.");
  }

  @Test
  void theLeaderTellsWhyAServiceHasNoIp() throws IOException {
    var pending = new ClusterService("a/db", List.of(), "noIPAllocated", "", Map.of());
    String leader =
        "{'services':[{'name':'a/db','finding':'noAddress','message':'Pool lan is full.'}]}";
    JsonTree answer = ask("db", List.of(pending), Map.of("n3", leader.replace('\'', '"')));
    assertThat(answer.text("summary")).contains("no pool has an address for it");
    assertThat(answer.texts("sentences")).containsExactly("Pool lan is full.");
  }

  @Test
  void aHundredNodesWithOneReasonTakeOneSentence() throws IOException {
    SortedMap<String, JsonTree> facts = new TreeMap<>();
    for (int i = 100; i < 200; i++) {
      String route = i == 100 ? "'delivered':true,'up':['10.0.0.1']" : "'withheld':'unhealthy'";
      String json = "{'check':'check http: 503','route':{" + route + "}}";
      facts.put("n" + i, JsonTree.read(json.replace('\'', '"').getBytes(UTF_8)));
    }
    assertThat(new IpExplanation("10.0.0.9", "n100", facts, List.of()).sentences())
        .containsExactly(
            "n100 announces 10.0.0.9 by BGP to 10.0.0.1.",
            "n101, n102, n103, n104, n105, n106, n107 and 92 more send no route because a health"
                + " check fails (check http: 503).");
  }

  @Test
  void aSpeakerThatIsStartingCannotTell() throws IOException {
    var permit = new SpeakerStatus.PermitStatus(true, -1);
    var status =
        new SpeakerStatus(
            "n1",
            0,
            SpeakerState.SETTLING,
            0,
            "started",
            false,
            3,
            false,
            permit,
            null,
            List.of(),
            List.of(),
            List.of());
    for (String facts : List.of("{}", "{'services':[{'name':'db'}]}")) {
      JsonTree answer = explain("db", Viewpoint.of(status), facts);
      assertThat(answer.text("summary")).contains("n1 is still starting and cannot tell");
      assertThat(answer.flag("unconfirmed")).isTrue();
      assertThat(answer.toString()).doesNotContain("Add it");
    }
  }

  @Test
  void aNodeWithoutAQuorumSaysSoFirstAndNamesTheOtherHost() throws IOException {
    var cutOff = new Viewpoint("n1", List.of("n1"), Set.of("n1"), false, false);
    String facts =
        "{'services':[{'name':'web'}],"
            + "'ips':[{'ip':'10.0.0.80','elected':true,'silence':'ANSWERED_ELSEWHERE'}]}";
    JsonTree answer = explain("web", cutOff, facts);
    assertThat(answer.text("summary")).contains("only the view of a node that is cut off");
    assertThat(answer.flag("unconfirmed")).isTrue();
    assertThat(answer.toString())
        .contains("Another host answers for 10.0.0.80")
        .doesNotContain("No node");
    assertThat(explain("db", cutOff, "{}").texts("sentences"))
        .containsExactly("No speaker that answered knows a service named db.");
  }

  @Test
  void aPrefixAMalformedIpAndANodeAreNoMissingServices() throws IOException {
    assertThat(ask("10.0.0.80/24", List.of(), Map.of()).flag("announced")).isTrue();
    for (String typed : List.of("192.0.2.300", "192.0.2/24", "2001:db8::g")) {
      assertThat(ask(typed, List.of(), Map.of()).text("summary"))
          .isEqualTo(typed + " is not an IP address.");
    }
    JsonTree node = ask("n3", List.of(), Map.of());
    assertThat(node.text("summary")).isEqualTo("n3 is a node; see starling status --node n3.");
    assertThat(node.texts("remedies")).isEmpty();
  }

  @Test
  void theRemedyForADrainNamesTheCommand() throws IOException {
    assertThat(ask("web", List.of(), Map.of()).toString()).contains("starling undrain");
  }

  private static JsonTree explain(String typed, Viewpoint viewpoint, String own)
      throws IOException {
    SortedMap<String, JsonTree> answers = new TreeMap<>();
    answers.put("n1", JsonTree.read(own.replace('\'', '"').getBytes(UTF_8)));
    return JsonTree.read(Explanation.of(Subject.of(typed), viewpoint, answers).bytes());
  }

  @Test
  void aLookupRanksFewOfManyIps() {
    List<Integer> read = new ArrayList<>();
    List<IpStatus> ips =
        new AbstractList<>() {
          @Override
          public IpStatus get(int i) {
            read.add(i);
            String ip = "10.1." + i / 256 + "." + i % 256;
            return new IpStatus(
                ip,
                "s",
                "",
                null,
                false,
                false,
                null,
                List.of(),
                new TreeMap<>(),
                new TreeSet<>(),
                0);
          }

          @Override
          public int size() {
            return 20_000;
          }
        };
    assertThat(NodeAnswer.find(ips, ServiceIp.of("10.1.77.3"))).isNotNull();
    assertThat(read).hasSizeLessThan(17);
  }

  private static ClusterService withheld(String name) {
    return new ClusterService(
        name, List.of("2001:db8::9"), "noCandidate", "", Map.of("n1", NodeExclusion.CORDONED));
  }

  private static JsonTree ask(String typed, List<ClusterService> cluster, Map<String, String> peers)
      throws IOException {
    LocalState state = WhySamples.state(cluster);
    return JsonTree.read(new WhyRoute(() -> state, _ -> peers).explain(Subject.of(typed)).bytes());
  }
}
