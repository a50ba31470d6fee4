package dev.starling.speaker.report.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.ServicePlan;
import dev.starling.election.ServiceIp;
import dev.starling.kube.pipeline.ClusterService;
import dev.starling.speaker.Samples;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.status.node.NodeStatus;
import dev.starling.status.why.Explanation;
import dev.starling.status.why.Reason;
import dev.starling.status.why.Subject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** The route of n1, which owns web and has no candidate for mail. The member n3 never answers. */
public final class WhySamples {

  private static final String FAR =
      """
      {"services": [{"name": "far"}], "ips": [{"ip": "10.0.0.99", "elected": true, "owner": "n3"}]}
      """;

  private WhySamples() {}

  /** Returns the route with one more service, far, that only n2 knows and n3 owns. */
  public static WhyRoute route() {
    Answerer state = state(List.of());
    return new WhyRoute(_ -> state, asked -> asked.equals("far") ? Map.of("n2", FAR) : Map.of());
  }

  public static Answerer state(List<ClusterService> cluster) {
    return answerer(new StatusAssembler(Samples.status()).build(), BgpReport.NONE, cluster);
  }

  public static Answerer answerer(NodeStatus status, BgpReport bgp, List<ClusterService> cluster) {
    var services = List.of(service("web", "10.0.0.80"), service("mail", "10.0.0.81"));
    return new Answerer(status, null, new Catalog(services, List.of("eth0"), bgp, cluster));
  }

  /** Explains an IP of a node that has no peer to ask. */
  public static Explanation why(NodeStatus status, ServiceIp ip) {
    var services = List.of(service("web", ip.text()));
    var catalog = new Catalog(services, List.of("eth0"), BgpReport.NONE, List.of());
    return new WhyRoute(_ -> new Answerer(status, null, catalog), _ -> Map.of())
        .explain(Subject.of(ip.text()));
  }

  /** Explains a subject from n1's state and the peers' answers, in which ' stands for ". */
  public static Explanation why(String subject, Answerer state, Map<String, String> peers) {
    Map<String, String> answers = new HashMap<>();
    peers.forEach((node, json) -> answers.put(node, json.replace('\'', '"')));
    return new WhyRoute(_ -> state, _ -> answers).explain(Subject.of(subject));
  }

  /** Returns the JSON that n1 sends to a peer that asks. */
  public static String answerToPeer(String subject, NodeStatus status) {
    Answerer state = answerer(status, BgpReport.NONE, List.of());
    return new WhyRoute(_ -> state, _ -> Map.of()).answerPeer(subject);
  }

  /** Asserts that each code has a clause and a remedy in the usual form. */
  public static void assertExplained(Stream<String> codes, Function<String, Reason> explain) {
    assertThat(codes)
        .isNotEmpty()
        .allSatisfy(
            code -> {
              Reason reason = explain.apply(code);
              assertThat(reason.kind()).as(code).isNotEqualTo(Reason.Kind.UNKNOWN);
              assertThat(reason.clause()).as(code).matches("[a-z].*[^.]");
              assertThat(reason.remedy())
                  .as(code)
                  .matches(reason.kind() == Reason.Kind.HARMLESS ? "" : "[A-Z].*\\.");
            });
  }

  private static ServicePlan service(String name, String ip) {
    return ServicePlan.alike(
        name,
        new TreeSet<>(List.of(ServiceIp.of(ip))),
        new TreeSet<>(List.of("eth0")),
        null,
        false);
  }
}
