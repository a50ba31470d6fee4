package dev.starling.speaker.config;

import dev.starling.speaker.config.Setting.Kind;
import dev.starling.speaker.config.assign.AssignTable;
import dev.starling.speaker.config.assign.Variables;
import dev.starling.speaker.config.bgp.AnnounceTable;
import dev.starling.speaker.config.bgp.BgpTable;
import dev.starling.speaker.config.bgp.ClusterTable;
import dev.starling.speaker.config.health.HealthSettings;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The table of settings: defaults, limits, the check for unknown keys and the table of {@code
 * docs/reference/settings.md} all come from here.
 */
public final class Settings {
  /** The largest file that is read. */
  public static final int MAX_FILE_BYTES = 4 * 1024 * 1024;

  /** The most service IPs in all services together. */
  public static final int MAX_IPS = 20_000;

  static final Setting NODE =
      new Setting(
          "node",
          Kind.NAME,
          null,
          "`STARLING_NODE` of the environment, then the host name",
          1,
          253,
          false,
          "Name of this node. The election hashes it, so a renamed node owns other IPs.");
  static final Setting BIND =
      new Setting(
          "bind",
          Kind.ADDRESS,
          null,
          "`STARLING_BIND` of the environment, then the address of this node in `peers`",
          0,
          0,
          false,
          "This node's address for traffic between speakers.");
  static final Setting PORT =
      optional("port", Kind.INTEGER, "7946", 1, 65_535, false)
          .saying("UDP port for traffic between speakers.");
  static final Setting CLUSTER =
      optional("cluster", Kind.NAME, "starling", 1, 64, false)
          .saying("Name of the cluster. A speaker ignores other clusters.");
  static final Setting PEERS =
      new Setting(
          "peers",
          Kind.SECTIONS,
          null,
          "required, or `oneNodeCluster: true`, or `kubernetes`",
          1,
          1_024,
          true,
          "The expected speakers, which define the quorum. A node skips its own entry, so"
              + " one list serves all hosts.");
  static final Setting PEER_NAME =
      required("peers[].name", Kind.NAME, 1, 253, true).saying("The peer's `node`.");
  static final Setting PEER_ADDRESS =
      required("peers[].address", Kind.ADDRESS, 0, 0, true)
          .saying("The peer's `bind`, of the same family as this node's.");
  static final Setting PEER_PORT =
      new Setting(
          "peers[].port",
          Kind.INTEGER,
          null,
          "`port` of this node",
          1,
          65_535,
          true,
          "The peer's `port`.");
  static final Setting ONE_NODE_CLUSTER =
      optional("oneNodeCluster", Kind.FLAG, "false", 0, 0, false)
          .saying("Allows an empty `peers` list.");
  static final Setting KEY_FILE =
      required("keyFile", Kind.TEXT, 1, 4_096, true)
          .saying(
              "File with the cluster's key, as `starling keygen` prints it. A relative path starts"
                  + " at the folder of this file.");
  static final Setting SERVICES =
      optional("services", Kind.SECTIONS, "[]", 0, 10_000, true)
          .saying("The services. Use the same list on every node.");
  static final Setting SERVICE_NAME =
      required("services[].name", Kind.NAME, 1, 253, true)
          .saying("Name of the service, for people. It may have spaces.");
  static final Setting SERVICE_IPS =
      required("services[].ips", Kind.ADDRESSES, 1, MAX_IPS, true)
          .saying("Its IPs, of either family. At most 20000 in all services together.");
  static final Setting IP_ADDRESS =
      required("services[].ips[].ip", Kind.ADDRESS, 0, 0, true)
          .saying("The IP, if the element is a section.");
  static final Setting IP_INTERFACES =
      new Setting(
          "services[].ips[].interfaces",
          Kind.NAMES,
          null,
          "those of the service",
          1,
          16,
          true,
          "[Links for this IP](../guides/gateways.md#cards-for-each-ip) of a `together` service.");
  static final Setting SERVICE_INTERFACES =
      new Setting(
          "services[].interfaces",
          Kind.NAMES,
          null,
          "the link that has `bind`",
          1,
          16,
          true,
          "Links to answer on. A node where none of them is usable cannot own the IPs.");
  static final Setting SERVICE_NODES =
      new Setting(
          "services[].nodes",
          Kind.NAMES,
          null,
          "any node",
          1,
          1_025,
          true,
          "Nodes that may own or announce the IPs.");
  static final Setting SERVICE_POLICY =
      optional("services[].policy", Kind.CHOICE, "available", 0, 0, true)
          .saying(
              "In a partition, `available` lets each side serve its own clients, and `unique`"
                  + " only the side with a quorum.");
  static final Setting SERVICE_ADDRESS =
      optional("services[].address", Kind.ADDRESS_MODE, "none", 0, 0, true)
          .saying(
              "Where the speaker [adds the IPs to the host](../guides/addresses.md). All"
                  + " modes but `none` need CAP_NET_ADMIN.");
  static final Setting WITNESS =
      new Setting(
          "witness",
          Kind.ADDRESSES,
          null,
          "the default gateway of the link",
          1,
          16,
          true,
          "Neighbours that the speaker probes to [test its"
              + " links](../explanation/link-checks.md). One reply is enough. A speaker or a"
              + " service IP never counts as a witness.");
  static final Setting DRAIN =
      optional("drain", Kind.FLAG, "false", 0, 0, true)
          .saying("[Drains](../guides/drain.md) this node.");
  static final Setting DETECTION_INTERVAL =
      optional("detection.interval", Kind.DURATION, "50ms", 5, 5_000, false)
          .saying(
              "Time between heartbeats. A shorter time tolerates more loss, and costs more"
                  + " datagrams.");
  static final Setting DETECTION_TIMEOUT =
      optional("detection.timeout", Kind.DURATION, "200ms", 20, 60_000, false)
          .saying(
              "Silence after which an observer suspects a member. A shorter time speeds up"
                  + " failover, and risks false ones. Use one value on all nodes, or a node that is"
                  + " cut off may answer until the longest has passed.");
  static final Setting DETECTION_OBSERVERS =
      new Setting(
          "detection.observers",
          Kind.INTEGER,
          "4",
          "`4`; with Kubernetes `16` while an older speaker is a member",
          1,
          16,
          false,
          "How many peers monitor each member. Use one value on all nodes. The policy"
              + " `unique` needs 3, or all peers.");
  static final Setting DETECTION_HOST_PROBE =
      optional("detection.hostProbe", Kind.FLAG, "false", 0, 0, false)
          .saying(
              "Fails over before the timeout if [a late peer's kernel is"
                  + " silent](../guides/host-probe.md). A short network pause can then move IPs.");
  static final Setting DETECTION_STALL_GRACE =
      optional(
              "detection.stallGrace",
              Kind.DURATION,
              SpeakerSettings.STALL_GRACE.toSeconds() + "s",
              0,
              8_000,
              true)
          .saying(
              "How long a node [keeps its IPs](../explanation/stalls.md) while its speaker is"
                  + " silent and its kernel answers. A time within the timeout turns it off. The"
                  + " shortest value of all nodes applies.");

  static final Setting SETTLE =
      optional("settle", Kind.DURATION, "1s", 100, 60_000, false)
          .saying(
              "How long a starting speaker waits for missing peers. A longer time lowers the"
                  + " risk that it takes an IP from a live owner.");
  static final Setting RESTART_GRACE =
      new Setting(
          "restartGrace",
          Kind.DURATION,
          "0s",
          "`" + Variables.RESTART_GRACE + "`, then `0s`",
          0,
          240_000,
          true,
          "How long this node keeps its IPs while its speaker restarts or has crashed, such as"
              + " `30s`; at least `1s`, or `0s` for never. No health check runs meanwhile.");
  static final Setting REALTIME =
      optional("realtime", Kind.FLAG, "false", 0, 0, false)
          .saying(
              "Requests real-time priority (SCHED_RR), so that a busy node delays the speaker"
                  + " less. It has no effect without CAP_SYS_NICE.");
  static final Setting HTTP_ADDRESS =
      new Setting(
          "http.address",
          Kind.ADDRESS,
          "127.0.0.1",
          "`" + Variables.HTTP_ADDRESS + "`, then `127.0.0.1`",
          0,
          0,
          false,
          "Address of the unauthenticated [HTTP API](http-api.md).");
  static final Setting HTTP_PORT =
      optional("http.port", Kind.INTEGER, "7473", 1, 65_535, false)
          .saying("TCP port of the HTTP API.");
  static final Setting HTTP_HOSTS =
      optional("http.hosts", Kind.NAMES, "none", 0, 64, true)
          .saying(
              "More host names under which a browser may open the"
                  + " [status page](../guides/status-page.md#host-names)."
                  + " IP addresses, `localhost` and the node's name always work.");

  /** Every setting, in the order of the page's table. */
  public static final List<Setting> ALL =
      Stream.of(
              Stream.of(
                  NODE,
                  BIND,
                  PORT,
                  CLUSTER,
                  PEERS,
                  PEER_NAME,
                  PEER_ADDRESS,
                  PEER_PORT,
                  ONE_NODE_CLUSTER,
                  KEY_FILE,
                  SERVICES,
                  SERVICE_NAME,
                  SERVICE_IPS,
                  IP_ADDRESS,
                  IP_INTERFACES,
                  SERVICE_INTERFACES,
                  SERVICE_NODES,
                  SERVICE_POLICY,
                  SERVICE_ADDRESS,
                  PlacementSettings.SERVICE_TOGETHER,
                  PlacementSettings.SERVICE_PREFER,
                  PlacementSettings.SERVICE_FAILBACK),
              HealthSettings.ALL.stream(),
              AnnounceTable.SERVICES.all().stream(),
              BgpTable.ALL.stream(),
              ClusterTable.ALL.stream(),
              Stream.of(
                  PlacementSettings.PREFER,
                  PlacementSettings.FAILBACK,
                  WITNESS,
                  DRAIN,
                  DETECTION_INTERVAL,
                  DETECTION_TIMEOUT,
                  DETECTION_OBSERVERS,
                  DETECTION_HOST_PROBE,
                  DETECTION_STALL_GRACE,
                  SETTLE,
                  RESTART_GRACE,
                  REALTIME,
                  HTTP_ADDRESS,
                  HTTP_PORT,
                  HTTP_HOSTS),
              KubernetesSettings.ALL.stream(),
              ClusterTable.OF_POOL.stream(),
              AssignTable.ALL.stream(),
              Stream.of(DeadNodeMode.SETTING))
          .flatMap(settings -> settings)
          .toList();

  /**
   * {@link #DETECTION_OBSERVERS} on Kubernetes while the view has a speaker without quorum leases,
   * which uses this number (design-kubernetes.md).
   */
  static final int OBSERVERS_IN_KUBERNETES = 16;

  /** The section that makes Kubernetes the source of peers and services. */
  static final String KUBERNETES = "kubernetes";

  private Settings() {}

  private static Draft required(String key, Kind kind, long min, long max, boolean live) {
    return doc -> new Setting(key, kind, null, "required", min, max, live, doc);
  }

  private static Draft optional(
      String key, Kind kind, @Nullable String defaultText, long min, long max, boolean live) {
    return doc -> new Setting(key, kind, defaultText, "`" + defaultText + "`", min, max, live, doc);
  }

  /** A setting that lacks its description. */
  private interface Draft {
    Setting saying(String doc);
  }
}
