package dev.starling.speaker.config.bgp;

import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.Setting.Kind;
import java.util.List;
import java.util.stream.Stream;

/** The rows for BGP on Kubernetes in the table of settings. */
public final class ClusterTable {
  static final String DISCOVERY_PREFIX = "bgp.autodiscovery[].";
  static final String POOL_PREFIX = "kubernetes.pools[].";

  /** The settings of a peer that a Node can give. */
  static final List<String> NODE_FIELDS =
      List.of("address", "as", "localAs", "port", "source", "holdTime", "routerId");

  private static final int KEY_BYTES = 317;
  private static final int NAME_BYTES = 253;
  private static final int TERMS_MAX = 64;

  static final AnnounceTable POOLS = AnnounceTable.under(POOL_PREFIX);
  static final Setting POOL_SELECTOR =
      selector(POOL_PREFIX + "bgp.", "announce the pool to routers");
  static final Setting PEER_SELECTOR = selector("bgp.peers[].", "have this peer");
  static final Setting DISCOVERY =
      BgpTable.setting(
          "bgp.autodiscovery",
          Kind.SECTIONS,
          "none",
          0,
          16,
          true,
          "Kubernetes only: peers that each node takes from its own Node object. Give one section, or a list.");
  static final Setting NAME =
      row(
          "name",
          Kind.NAME,
          "each peer's address",
          NAME_BYTES,
          "What an advertisement calls these peers.");
  static final Setting PASSWORD_SECRET =
      row(
          "passwordSecret",
          Kind.TEXT,
          "no password",
          NAME_BYTES,
          "Secret in `kubernetes.namespace`. The entry with the node's name counts, or else `password`.");
  static final Setting ADDRESS = fallback(BgpTable.ADDRESS, "none");
  static final Setting AS = fallback(BgpTable.AS, "none");
  static final Setting LOCAL_AS = fallback(BgpTable.PEER_LOCAL_AS, "`bgp.localAs`");
  static final Setting PORT = fallback(BgpTable.PORT, BgpTable.PORT.fallback());
  static final Setting SOURCE = fallback(BgpTable.SOURCE, BgpTable.SOURCE.fallback());
  static final Setting HOLD_TIME = fallback(BgpTable.HOLD_TIME, BgpTable.HOLD_TIME.fallback());
  static final Setting MULTIHOP = fallback(BgpTable.MULTIHOP, "`false`");
  static final Setting BFD = fallback(BgpTable.BFD, "`false`");
  static final Setting GRACEFUL_RESTART = fallback(BgpTable.GRACEFUL_RESTART, "`false`");
  static final Setting DUAL_STACK = fallback(BgpTable.DUAL_STACK, "`false`");

  /** The rows, in the order of the table. */
  public static final List<Setting> ALL =
      Stream.of(
              List.of(PEER_SELECTOR, DISCOVERY, NAME, PASSWORD_SECRET),
              NODE_FIELDS.stream().map(ClusterTable::label).toList(),
              NODE_FIELDS.stream().map(ClusterTable::annotation).toList(),
              List.of(ADDRESS, AS, LOCAL_AS, PORT, SOURCE, HOLD_TIME),
              List.of(MULTIHOP, BFD, GRACEFUL_RESTART, DUAL_STACK))
          .flatMap(List::stream)
          .toList();

  /** The rows of a pool. */
  public static final List<Setting> OF_POOL =
      Stream.concat(POOLS.all().stream().map(ClusterTable::ofPool), Stream.of(POOL_SELECTOR))
          .toList();

  private ClusterTable() {}

  static Setting label(String field) {
    return row(
        "fromLabels." + field,
        Kind.TEXT,
        "none",
        KEY_BYTES,
        "Key of the label that gives `" + field + "`.");
  }

  static Setting annotation(String field) {
    return BgpTable.setting(
        DISCOVERY_PREFIX + "fromAnnotations." + field,
        Kind.TEXT,
        "none",
        1,
        KEY_BYTES,
        false,
        "Key of the annotation that gives `" + field + "` if no label does.");
  }

  private static Setting selector(String prefix, String effect) {
    return BgpTable.setting(
        prefix + "nodeSelector",
        Kind.NAMES,
        "every node",
        1,
        TERMS_MAX,
        true,
        "Kubernetes only: the nodes that "
            + effect
            + ". All terms must hold: `key=value`, `key!=value`, `key` or `!key`. A map of labels also works.");
  }

  private static Setting ofPool(Setting row) {
    return like(
        row,
        row.key(),
        row.fallback(),
        "As `services[]." + row.key().substring(POOL_PREFIX.length()) + "`.");
  }

  private static Setting fallback(Setting ofPeer, String fallback) {
    return like(
        ofPeer,
        DISCOVERY_PREFIX + "defaults." + ofPeer.name(),
        fallback,
        "As `" + ofPeer.key() + "`.");
  }

  private static Setting like(Setting model, String key, String fallback, String doc) {
    return BgpTable.setting(key, model.kind(), fallback, model.min(), model.max(), true, doc);
  }

  private static Setting row(String key, Kind kind, String fallback, long max, String doc) {
    return BgpTable.setting(DISCOVERY_PREFIX + key, kind, fallback, 1, max, true, doc);
  }
}
