package dev.starling.speaker.config.bgp;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Community;
import dev.starling.frr.model.Export;
import dev.starling.speaker.config.Fields;
import dev.starling.speaker.config.Nearest;
import dev.starling.speaker.config.Section;
import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.Values;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import dev.starling.speaker.core.bgp.plan.Advertisement;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Reads {@code announce} and {@code bgp} of a service or a pool. */
public final class AnnounceReader {
  private static final List<String> WAYS = List.of("l2", "bgp", "static");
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

  private final Faults faults;
  private final Values values;
  private final AnnounceTable table;
  private final @Nullable Set<String> peerNames;

  /** {@code peerNames} is null where the file does not name all BGP peers. */
  public AnnounceReader(Faults faults, AnnounceTable table, @Nullable Set<String> peerNames) {
    this.faults = faults;
    this.values = new Values(faults);
    this.table = table;
    this.peerNames = peerNames;
  }

  /** Returns the settings; null after a fault. */
  public @Nullable Announce read(Section service) {
    int before = faults.count();
    Set<String> ways = ways(new Fields(service, faults));
    boolean known = faults.count() == before;
    YamlNode node = service.section("bgp");
    if (node == null && ways.equals(Set.of("l2"))) {
      return known ? Announce.L2 : null;
    }
    String path = service.pathOf(table.announce()).replaceFirst("announce$", "bgp");
    Section options =
        new BgpValues(faults)
            .section(
                node,
                table.prefix() + "bgp.",
                path,
                "{ownerOnly: true}; announce: [bgp] turns BGP on");
    if (options == null) {
      return null;
    }
    Fields fields = new Fields(options, faults);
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
      faults.add(
          node,
          path,
          "has no effect, because announce has only l2",
          "add announce: [bgp] or [l2, bgp], or remove it");
    }
    var announce =
        new Announce(
            ways.contains("l2"),
            advertisement,
            ways.contains("static"),
            fields.isSet(table.ownerOnly()));
    return faults.count() == before ? announce : null;
  }

  private Set<String> ways(Fields fields) {
    if (!fields.has(table.announce())) {
      return Set.of("l2");
    }
    Set<String> ways = new HashSet<>();
    each(
        fields,
        table.announce(),
        (item, at) -> {
          String word = values.word(item, at, "l2, bgp or static");
          String way = word == null ? null : word.toLowerCase(Locale.ROOT);
          if (way != null && !WAYS.contains(way)) {
            String meant = OTHER_WORDS.getOrDefault(way, Nearest.to(way, WAYS));
            faults.add(
                item,
                at,
                item.what() + " is unknown",
                meant == null ? "give l2, bgp or static" : "did you mean " + meant + "?");
          } else if (way != null && !ways.add(way)) {
            faults.add(item, at, item.what() + " is given twice", "keep one of them");
          }
        });
    return ways;
  }

  private Advertisement advertisement(Fields fields) {
    SortedSet<String> peers = new TreeSet<>();
    each(fields, table.peers(), (item, at) -> addPeer(item, at, peers));
    SortedSet<Community> communities = new TreeSet<>();
    each(fields, table.communities(), (item, at) -> addCommunity(item, at, communities));
    return new Advertisement(
        Objects.requireNonNullElse(
            fields.integer(table.lengthV4()), Advertisement.PLAIN.lengthV4()),
        Objects.requireNonNullElse(
            fields.integer(table.lengthV6()), Advertisement.PLAIN.lengthV6()),
        new Export(peers, communities, fields.number(table.localPref())));
  }

  private void addPeer(YamlNode item, String path, Set<String> peers) {
    if (item instanceof YamlNode.Entries) {
      faults.add(
          item,
          path,
          "is a section with keys",
          "give the name of a peer; the routers belong under the top-level bgp.peers");
      return;
    }
    String name = values.name(item, path, BgpTable.NAME.max());
    if (name == null) {
      return;
    }
    // A peer without a name is called by its address, in the canonical spelling.
    ServiceIp ip = peerNames != null && peerNames.contains(name) ? null : ServiceIp.parse(name);
    String canonical = ip == null ? name : ip.text();
    if (peerNames != null && !peerNames.contains(canonical)) {
      String meant = ip == null ? Nearest.to(name, peerNames) : null;
      faults.add(
          item,
          path,
          item.what() + " is not the name of an entry of bgp.peers",
          meant == null
              ? "give a peer's name, or its address if it has no name"
              : "did you mean " + meant + "?");
    } else if (!peers.add(canonical)) {
      faults.add(item, path, item.what() + " is given twice", "keep one of them");
    }
  }

  private void addCommunity(YamlNode item, String path, Set<Community> communities) {
    String word = values.word(item, path, "a community, such as 65000:1");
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
      String meant = Nearest.to(name, Community.WELL_KNOWN.keySet());
      faults.add(
          item,
          path,
          item.what() + " is no community",
          meant == null
              ? "give two 16-bit numbers (65000:1), or three 32-bit ones (large:65000:1:2)"
              : "did you mean " + meant + "?");
    }
  }

  private static void each(Fields fields, Setting setting, BiConsumer<YamlNode, String> reader) {
    List<YamlNode> items = fields.items(setting);
    for (int i = 0; i < items.size(); i++) {
      reader.accept(items.get(i), fields.path(setting) + "[" + i + "]");
    }
  }
}
