package dev.starling.cli.drain;

import dev.starling.cli.client.SpeakerClient;
import dev.starling.cli.feature.CommandFeatures;
import dev.starling.core.step.FeatureValues;
import dev.starling.status.cluster.IpPage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Reads from a speaker, page by page, which nodes announce each IP. */
final class AnnouncersReader {
  private static final int PAGE = IpPage.LIMIT_MAX;
  private static final int MAX_PAGES = 400;

  private AnnouncersReader() {}

  /** Returns every IP of the cluster, by its text. */
  static Map<String, Announcers> all(SpeakerClient client, String node) {
    return read(client, node, "");
  }

  /** Returns the IPs that a node owns or routes, by their text. */
  static Map<String, Announcers> on(SpeakerClient client, String node) {
    return read(client, node, "&node=" + SpeakerClient.encoded(node));
  }

  /** Returns the IPs of a service, by their text. */
  static Map<String, Announcers> of(SpeakerClient client, String service) {
    return read(client, "", "&service=" + SpeakerClient.encoded(service));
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
    for (FeatureDrain feature : CommandFeatures.drains()) {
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
}
