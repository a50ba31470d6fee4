package dev.starling.speaker.report.why;

import dev.starling.core.ServicePlan;
import dev.starling.election.ServiceIp;
import dev.starling.kube.pipeline.ClusterService;
import dev.starling.speaker.Samples;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.report.node.StatusAssembler;
import dev.starling.status.node.NodeStatus;
import dev.starling.status.why.Explanation;
import dev.starling.status.why.Subject;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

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

  private static ServicePlan service(String name, String ip) {
    return ServicePlan.alike(
        name,
        new TreeSet<>(List.of(ServiceIp.of(ip))),
        new TreeSet<>(List.of("eth0")),
        null,
        false);
  }
}
