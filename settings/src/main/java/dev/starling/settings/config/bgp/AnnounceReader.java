package dev.starling.settings.config.bgp;

import dev.starling.core.step.bgpplan.Advertisement;
import dev.starling.core.step.bgpplan.ClusterSettings;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Community;
import dev.starling.frr.model.Export;
import dev.starling.settings.config.ExternalDelivery;
import dev.starling.settings.config.Nearest;
import dev.starling.settings.config.Section;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.SettingsFeatures;
import dev.starling.settings.config.Value;
import dev.starling.settings.config.yaml.YamlNode;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads {@code announce} and {@code bgp} of a service or a pool. */
public final class AnnounceReader {
  /** The values of {@code announce}. */
  public static final List<String> WAYS =
      Stream.concat(
              Stream.of("l2", "bgp", "static"),
              SettingsFeatures.deliveries().stream().map(ExternalDelivery::word))
          .toList();

  private static final Map<String, String> OTHER_WORDS =
      Map.of(
          "layer2",
          "l2",
          "layer-2",
          "l2",
          "arp",
          "l2",
          "ndp",
          "l2",
          "l3",
          "bgp",
          "layer3",
          "bgp",
          "frr",
          "bgp",
          "bfd",
          "static",
          "staticbfd",
          "static",
          "both",
          "[l2, bgp]");

  private final AnnounceTable table;
  private final @Nullable Set<String> peerNames;

  /** {@code peerNames} is null where the file does not name all BGP peers. */
  public AnnounceReader(AnnounceTable table, @Nullable Set<String> peerNames) {
    this.table = table;
    this.peerNames = peerNames;
  }

  /**
   * Reads an element of {@code kubernetes.pools}; null if routers do not reach it.
   *
   * @param interfaces the setting that only layer 2 uses
   */
  public static ClusterSettings.@Nullable Pool ofPool(
      Section pool, Setting interfaces, boolean bgpEnabled) {
    Announce announce = new AnnounceReader(ClusterTable.POOLS, null).read(pool);
    if (announce != null && announce.delivery() != null) {
      pool.fault(
          ClusterTable.POOLS.announce(),
          "has " + announce.delivery().word() + ", which works only on hosts",
          "give l2 or bgp");
    }
    if (announce == null || !announce.isRouted()) {
      return null;
    }
    if (!bgpEnabled) {
      pool.fault(
          ClusterTable.POOLS.announce(),
          "needs BGP, which is off",
          "add the section bgp, which may be empty: bgp: {}");
    }
    if (!announce.l2()) {
      pool.refuseWithout("l2 in announce", interfaces);
    }
    var selector = LabelReader.selector(pool.subsection("bgp").get(ClusterTable.POOL_SELECTOR));
    return new ClusterSettings.Pool(
        announce.l2(), announce.advertisement(), announce.ownerOnly(), selector);
  }

  /** Returns the settings; null after a fault. */
  public @Nullable Announce read(Section service) {
    int before = service.faultCount();
    Set<String> ways = ways(service.get(table.announce()));
    boolean known = service.faultCount() == before;
    YamlNode node = service.raw("bgp");
    if (node == null && ways.equals(Set.of("l2"))) {
      return known ? Announce.L2 : null;
    }
    Section fields = service.confidential("bgp", "{ownerOnly: true}; announce: [bgp] turns BGP on");
    if (fields == null) {
      return null;
    }
    ExternalDelivery delivery = deliveryAmong(ways);
    Advertisement advertisement = null;
    if (ways.contains("bgp") || !known) {
      advertisement = advertisement(fields);
    } else if (ways.contains("static")) {
      fields.refuseWithout(
          "bgp in announce",
          table.peers(),
          table.communities(),
          table.localPref(),
          table.lengthV4(),
          table.lengthV6());
    } else if (node != null && !node.isNothing()) {
      service.fault(
          "bgp",
          "has no effect, because announce has only " + (delivery != null ? delivery.word() : "l2"),
          "add announce: [bgp] or [l2, bgp], or remove it");
    }
    var announce =
        new Announce(
            ways.contains("l2"),
            advertisement,
            ways.contains("static"),
            fields.flag(table.ownerOnly()),
            delivery);
    return service.faultCount() == before ? announce : null;
  }

  private static Set<String> ways(Value list) {
    Set<String> ways = new HashSet<>();
    for (Value item : list.items()) {
      String word = item.word(Setting.alternatives(WAYS));
      String way = word == null ? null : word.toLowerCase(Locale.ROOT);
      if (way != null && !WAYS.contains(way)) {
        String meant = OTHER_WORDS.getOrDefault(way, Nearest.to(way, WAYS));
        item.refuse(
            "is unknown",
            meant == null ? "give " + Setting.alternatives(WAYS) : "did you mean " + meant + "?");
      } else if (way != null && !ways.add(way)) {
        item.refuseRepeat();
      }
    }
    ExternalDelivery delivery = deliveryAmong(ways);
    if (delivery != null && ways.size() > 1) {
      list.fault(
          "combines " + delivery.word() + " with another method, but " + delivery.whyAlone(),
          "give only " + delivery.word() + ", or remove it");
    }
    return list.isPresent() ? ways : Set.of("l2");
  }

  private static @Nullable ExternalDelivery deliveryAmong(Set<String> ways) {
    return SettingsFeatures.deliveries().stream()
        .filter(it -> ways.contains(it.word()))
        .findFirst()
        .orElse(null);
  }

  private Advertisement advertisement(Section options) {
    SortedSet<String> peers = new TreeSet<>();
    options.get(table.peers()).items().forEach(item -> addPeer(item, peers));
    SortedSet<Community> communities = new TreeSet<>();
    options.get(table.communities()).items().forEach(item -> addCommunity(item, communities));
    return new Advertisement(
        options.integer(table.lengthV4()),
        options.integer(table.lengthV6()),
        new Export(peers, communities, options.get(table.localPref()).number()));
  }

  private void addPeer(Value item, Set<String> peers) {
    if (item.node() instanceof YamlNode.Entries) {
      item.fault(
          "is a section with keys",
          "give the name of a peer; the routers belong under the top-level bgp.peers");
      return;
    }
    String name = item.name(BgpTable.NAME.max());
    if (name == null) {
      return;
    }
    // A peer without a name is called by its address, in the canonical spelling.
    ServiceIp ip = peerNames != null && peerNames.contains(name) ? null : ServiceIp.parse(name);
    String canonical = ip == null ? name : ip.text();
    if (peerNames != null && !peerNames.contains(canonical)) {
      String remedy = "give a peer's name, or its address if it has no name";
      item.refuse(
          "is not the name of an entry of bgp.peers",
          ip == null ? Nearest.remedy(name, peerNames, remedy) : remedy);
    } else if (!peers.add(canonical)) {
      item.refuseRepeat();
    }
  }

  private static void addCommunity(Value item, Set<Community> communities) {
    String word = item.word("a community, such as 65000:1");
    if (word == null) {
      return;
    }
    String name = word.toLowerCase(Locale.ROOT).replace('_', '-');
    // FRR and RFC 8092 write a large community without a prefix.
    String text =
        name.matches("[0-9]+:[0-9]+:[0-9]+")
            ? "large:" + name
            : Community.WELL_KNOWN.getOrDefault(name, name);
    try {
      communities.add(Community.parse(text));
    } catch (IllegalArgumentException e) {
      String remedy = "give two 16-bit numbers (65000:1), or three 32-bit ones (large:65000:1:2)";
      item.refuse(
          "is not a community", Nearest.remedy(name, Community.WELL_KNOWN.keySet(), remedy));
    }
  }
}
