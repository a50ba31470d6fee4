package dev.starling.speaker.config.bgp;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.RemoteAs;
import dev.starling.speaker.config.Fields;
import dev.starling.speaker.config.Section;
import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import dev.starling.speaker.core.bgp.plan.BgpSettings;
import dev.starling.speaker.core.bgp.plan.ClusterSettings.Discovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads {@code bgp.autodiscovery}. */
final class DiscoveryReader {
  private final Faults faults;
  private final BgpValues values;
  private final Speakers speakers;
  private final BgpSettings shared;
  private final Map<String, BfdProfile> profiles;

  DiscoveryReader(
      Faults faults, Speakers speakers, BgpSettings shared, Map<String, BfdProfile> profiles) {
    this.faults = faults;
    values = new BgpValues(faults);
    this.speakers = speakers;
    this.shared = shared;
    this.profiles = profiles;
  }

  List<Discovery> read(Fields bgp) {
    List<YamlNode> items = values.entries(bgp, ClusterTable.DISCOVERY);
    if (!items.isEmpty() && !speakers.onKubernetes()) {
      bgp.refuseWithout("the section kubernetes", ClusterTable.DISCOVERY);
      return List.of();
    }
    boolean list = bgp.node(ClusterTable.DISCOVERY) instanceof YamlNode.Items;
    List<Discovery> all = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      String path = bgp.path(ClusterTable.DISCOVERY) + (list ? "[" + i + "]" : "");
      String example = "{fromLabels: {address: example.com/peer-ip}, defaults: {as: 65000}}";
      Section section = values.section(items.get(i), ClusterTable.DISCOVERY_PREFIX, path, example);
      Discovery entry = section == null ? null : entry(section, path);
      if (entry != null) {
        all.add(entry);
      }
    }
    return all;
  }

  private @Nullable Discovery entry(Section section, String path) {
    int before = faults.count();
    Fields fields = new Fields(section, faults);
    Map<String, String> labels = keys(part(section, path, "fromLabels"), ClusterTable::label);
    Map<String, String> annotations =
        keys(part(section, path, "fromAnnotations"), ClusterTable::annotation);
    Fields defaults = part(section, path, "defaults");
    if (defaults == null) {
      return null;
    }
    var entry =
        new Discovery(
            fields.name(ClusterTable.NAME),
            labels,
            annotations,
            defaults(defaults),
            secret(fields),
            defaults.isSet(ClusterTable.MULTIHOP),
            defaults.isSet(ClusterTable.GRACEFUL_RESTART),
            defaults.isSet(ClusterTable.DUAL_STACK),
            values.bfd(defaults, ClusterTable.BFD, profiles));
    BfdReader.refuseEcho(defaults, ClusterTable.BFD, entry.bfd(), entry.multihop());
    if (faults.count() > before) {
      return null;
    }
    for (String field : List.of("address", "as", "localAs")) {
      if (Stream.of(labels, annotations, entry.defaults()).noneMatch(it -> it.containsKey(field))) {
        faults.add(
            section.node(),
            path,
            "gives a peer no " + field,
            "add " + field + " to fromLabels, fromAnnotations or defaults");
      }
    }
    return entry;
  }

  private @Nullable Fields part(Section entry, String path, String name) {
    String prefix = ClusterTable.DISCOVERY_PREFIX + name + ".";
    Section part = values.section(entry.section(name), prefix, path + "." + name, "{as: ...}");
    return part == null ? null : new Fields(part, faults);
  }

  private Map<String, String> keys(@Nullable Fields fields, Function<String, Setting> row) {
    Map<String, String> keys = new TreeMap<>();
    for (String field : ClusterTable.NODE_FIELDS) {
      String key = fields == null ? null : new LabelReader(faults).key(fields, row.apply(field));
      if (key != null) {
        keys.put(field, key);
      }
    }
    return keys;
  }

  private Map<String, String> defaults(Fields fields) {
    Map<String, String> texts = new TreeMap<>();
    BiConsumer<String, @Nullable Object> put =
        (field, value) -> texts.compute(field, (_, old) -> value == null ? old : value.toString());
    ServiceIp address = values.address(fields, ClusterTable.ADDRESS);
    RemoteAs as = values.remoteAs(fields, ClusterTable.AS);
    Integer hold = values.seconds(fields, ClusterTable.HOLD_TIME);
    if (hold != null && hold > 0 && hold < PeerReader.HOLD_MIN) {
      fields.refuse(ClusterTable.HOLD_TIME, "is shorter than BGP allows", "give at least 3s");
    }
    put.accept("address", address);
    put.accept("as", as == null ? null : as.text());
    put.accept("localAs", shared.localAs());
    put.accept("localAs", values.as(fields, ClusterTable.LOCAL_AS));
    put.accept("port", fields.integer(ClusterTable.PORT));
    put.accept("source", values.source(fields, ClusterTable.SOURCE, address, speakers.bind()));
    put.accept("holdTime", hold);
    put.accept("routerId", shared.routerId());
    return texts;
  }

  private static @Nullable String secret(Fields fields) {
    String name = fields.text(ClusterTable.PASSWORD_SECRET, "the name of a Secret");
    if (name != null && !name.matches("[a-z0-9]([-a-z0-9.]*[a-z0-9])?")) {
      // The text is not shown, because it may be the password itself.
      fields.fault(
          ClusterTable.PASSWORD_SECRET,
          "is no name of a Secret",
          "give the name alone, without a namespace");
    }
    return name;
  }
}
