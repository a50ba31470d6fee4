package dev.starling.speaker.doctor;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.status.json.JsonTree;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What the running speaker has answered.
 *
 * @param cluster its {@code /api/cluster}
 * @param ips one page of its {@code /api/ips}
 */
public record SpeakerView(JsonTree cluster, JsonTree ips) {
  /** A report lists no more problems, links or sessions than this. */
  static final int LISTED_MAX = 8;

  /** Returns the speaker's node name. */
  public String node() {
    return cluster.text("node");
  }

  /** Returns the speaker's own entry among the nodes. */
  JsonTree self() {
    return cluster.objects("nodes").stream()
        .filter(node -> node.flag("self"))
        .findFirst()
        .orElseGet(() -> cluster.object("self"));
  }

  JsonTree report() {
    return self().object("report");
  }

  /** Returns the addresses of the speaker's BGP peers. */
  public List<String> routers() {
    return report().object("bgp").objects("sessions").stream().map(s -> s.text("address")).toList();
  }

  List<JsonTree> peers() {
    return cluster.objects("nodes").stream().filter(node -> !node.flag("self")).toList();
  }

  /** Returns the owner of each listed IP that has an election; empty text if it has no owner. */
  public Map<ServiceIp, String> owners() {
    Map<ServiceIp, String> owners = new LinkedHashMap<>();
    for (JsonTree row : ips.objects("ips")) {
      ServiceIp ip = ServiceIp.parse(row.text("ip"));
      if (ip != null && row.flag("elected")) {
        owners.put(ip, row.text("owner"));
      }
    }
    return owners;
  }
}
