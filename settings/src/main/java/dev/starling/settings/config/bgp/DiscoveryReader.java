package dev.starling.settings.config.bgp;

import dev.starling.core.step.bgpplan.BgpSettings;
import dev.starling.core.step.bgpplan.ClusterSettings.Discovery;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.RemoteAs;
import dev.starling.settings.config.Section;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.Value;
import dev.starling.settings.config.yaml.YamlNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads {@code bgp.autodiscovery}. */
final class DiscoveryReader {
  private final Speakers speakers;
  private final BgpSettings shared;
  private final Map<String, BfdProfile> profiles;

  DiscoveryReader(Speakers speakers, BgpSettings shared, Map<String, BfdProfile> profiles) {
    this.speakers = speakers;
    this.shared = shared;
    this.profiles = profiles;
  }

  List<Discovery> read(Section bgp) {
    Value list = bgp.get(ClusterTable.DISCOVERY);
    List<Value> items = list.entries();
    if (!items.isEmpty() && !speakers.onKubernetes()) {
      bgp.refuseWithout("the section kubernetes", ClusterTable.DISCOVERY);
      return List.of();
    }
    boolean numbered = list.node() instanceof YamlNode.Items;
    return items.stream()
        .map(item -> entry(numbered ? item : list))
        .filter(Objects::nonNull)
        .toList();
  }

  private @Nullable Discovery entry(Value item) {
    Section fields =
        item.confidential("{fromLabels: {address: example.com/peer-ip}, defaults: {as: 65000}}");
    if (fields == null) {
      return null;
    }
    int before = fields.faultCount();
    Map<String, String> labels = keys(part(fields, "fromLabels"), ClusterTable.LABELS);
    Map<String, String> annotations =
        keys(part(fields, "fromAnnotations"), ClusterTable.ANNOTATIONS);
    Section defaults = part(fields, "defaults");
    if (defaults == null) {
      return null;
    }
    var entry =
        new Discovery(
            fields.get(ClusterTable.NAME).name(),
            labels,
            annotations,
            defaults(defaults),
            secret(fields),
            defaults.flag(ClusterTable.MULTIHOP),
            defaults.flag(ClusterTable.GRACEFUL_RESTART),
            defaults.flag(ClusterTable.DUAL_STACK),
            BgpValues.bfd(defaults.get(ClusterTable.BFD), profiles));
    BfdReader.refuseEcho(defaults.get(ClusterTable.BFD), entry.bfd(), entry.multihop());
    if (fields.faultCount() > before) {
      return null;
    }
    for (String field : List.of("address", "as", "localAs")) {
      if (Stream.of(labels, annotations, entry.defaults()).noneMatch(it -> it.containsKey(field))) {
        item.fault(
            "gives a peer no " + field,
            "add " + field + " to fromLabels, fromAnnotations or defaults");
      }
    }
    return entry;
  }

  private static @Nullable Section part(Section entry, String name) {
    return entry.confidential(name, "{as: ...}");
  }

  private static Map<String, String> keys(@Nullable Section fields, List<Setting> rows) {
    Map<String, String> keys = new TreeMap<>();
    for (Setting row : rows) {
      String key = fields == null ? null : LabelReader.key(fields.get(row));
      if (key != null) {
        keys.put(row.name(), key);
      }
    }
    return keys;
  }

  private Map<String, String> defaults(Section fields) {
    Map<String, String> texts = new TreeMap<>();
    BiConsumer<String, @Nullable Object> put =
        (field, value) -> texts.compute(field, (_, old) -> value == null ? old : value.toString());
    ServiceIp address = BgpValues.address(fields.get(ClusterTable.ADDRESS));
    RemoteAs as = BgpValues.remoteAs(fields.get(ClusterTable.AS));
    Integer hold = BgpValues.seconds(fields.get(ClusterTable.HOLD_TIME));
    if (hold != null && hold > 0 && hold < PeerReader.HOLD_MIN) {
      fields.refuse(ClusterTable.HOLD_TIME, "is shorter than BGP allows", "give at least 3s");
    }
    put.accept("address", address);
    put.accept("as", as == null ? null : as.text());
    put.accept("localAs", shared.localAs());
    put.accept("localAs", BgpValues.as(fields.get(ClusterTable.LOCAL_AS)));
    put.accept("port", fields.get(ClusterTable.PORT).integer());
    put.accept(
        "source", BgpValues.source(fields.get(ClusterTable.SOURCE), address, speakers.bind()));
    put.accept("holdTime", hold);
    put.accept("routerId", shared.routerId());
    return texts;
  }

  private static @Nullable String secret(Section fields) {
    String name = fields.get(ClusterTable.PASSWORD_SECRET).text("the name of a Secret");
    if (name != null && !name.matches("[a-z0-9]([-a-z0-9.]*[a-z0-9])?")) {
      // The text is not shown, because it may be the password itself.
      fields.fault(
          ClusterTable.PASSWORD_SECRET,
          "is not a Secret name",
          "give the name alone, without a namespace");
    }
    return name;
  }
}
