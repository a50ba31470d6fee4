package dev.starling.cli.drain;

import dev.starling.cli.client.SpeakerClient;
import dev.starling.core.step.FeatureValues;
import dev.starling.status.cluster.IpPage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Which nodes announce an IP.
 *
 * @param owner empty if the IP has none
 * @param routedBy the first few of the nodes that announce a route
 * @param problem whether no node announces the IP
 * @param awaitsFailback whether the node of the request would own it but for its failback time
 * @param features the part of that node in the IP, as each {@link FeatureDrain} has noted it
 */
public record Announcers(
    String ip,
    String service,
    String owner,
    List<String> routedBy,
    boolean problem,
    boolean awaitsFailback,
    boolean awaitsProbes,
    FeatureValues features) {
  private static final int PAGE = IpPage.LIMIT_MAX;
  private static final int MAX_PAGES = 400;

  /** Returns every IP of the cluster, by its text. */
  static Map<String, Announcers> all(SpeakerClient client, String node) {
    return read(client, node, "");
  }

  /** Returns the IPs that a node owns or routes, by their text. */
  static Map<String, Announcers> on(SpeakerClient client, String node) {
    return read(client, node, "&node=" + SpeakerClient.encoded(node));
  }

  private static Map<String, Announcers> read(SpeakerClient client, String node, String filter) {
    Map<String, Announcers> ips = new LinkedHashMap<>();
    for (int offset = 0; offset < PAGE * MAX_PAGES; offset += PAGE) {
      IpPage page =
          client.get("/api/ips?limit=" + PAGE + "&offset=" + offset + filter, IpPage.class);
      page.ips().forEach(ip -> ips.putIfAbsent(ip.ip(), of(ip, node)));
      if (offset + PAGE >= page.matching()) {
        break;
      }
    }
    return ips;
  }

  private static Announcers of(IpPage.Ip ip, String node) {
    FeatureValues features = FeatureValues.NONE;
    for (FeatureDrain feature : FeatureDrain.all()) {
      Record part = feature.partIn(ip, node);
      features = part == null ? features : features.with(part);
    }
    return new Announcers(
        ip.ip(),
        ip.service(),
        Objects.requireNonNullElse(ip.owner(), ""),
        ip.routedBy(),
        ip.problem(),
        ip.excluded().contains(new IpPage.Exclusion(node, "FAILBACK")),
        ip.excluded().contains(new IpPage.Exclusion(node, "PROBE_PENDING")),
        features);
  }

  /** Returns the owner, or else the nodes with a route. */
  List<String> nodes() {
    return owner.isEmpty() ? routedBy : List.of(owner);
  }
}
