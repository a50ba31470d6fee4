package dev.starling.speaker.config.bgp;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.StaticBfdPeer;
import dev.starling.speaker.config.Fields;
import dev.starling.speaker.config.Section;
import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads {@code bgp.bfdProfiles} and the elements of {@code bgp.staticBfd}. */
final class BfdReader {
  private final Faults faults;
  private final BgpValues values;
  private final Speakers speakers;

  BfdReader(Faults faults, Speakers speakers) {
    this.faults = faults;
    this.values = new BgpValues(faults);
    this.speakers = speakers;
  }

  SortedMap<String, BfdProfile> profiles(Fields bgp) {
    SortedMap<String, BfdProfile> profiles = new TreeMap<>();
    List<YamlNode> items = values.entries(bgp, BgpTable.PROFILES);
    for (int i = 0; i < items.size(); i++) {
      String path = bgp.path(BgpTable.PROFILES) + "[" + i + "]";
      Section section =
          values.section(
              items.get(i), "bgp.bfdProfiles[].", path, "{name: fast, transmitInterval: 50ms}");
      if (section != null) {
        add(new Fields(section, faults), profiles);
      }
    }
    return profiles;
  }

  private void add(Fields fields, Map<String, BfdProfile> profiles) {
    String name = fields.name(BgpTable.PROFILE_NAME);
    BfdProfile profile = profile(fields);
    if (name == null) {
      return;
    }
    if (BgpValues.asFlag(new YamlNode.Scalar(1, 1, name, true)) != null) {
      fields.refuse(
          BgpTable.PROFILE_NAME, "means true or false as a value of bfd", "give another name");
    } else if (profiles.putIfAbsent(name, profile) != null) {
      fields.refuse(BgpTable.PROFILE_NAME, "is given twice", "keep one of them");
    }
  }

  private BfdProfile profile(Fields fields) {
    BfdProfile defaults = BfdProfile.DEFAULT;
    return new BfdProfile(
        millis(fields, BgpTable.RECEIVE_INTERVAL, defaults.receiveMillis()),
        millis(fields, BgpTable.TRANSMIT_INTERVAL, defaults.transmitMillis()),
        Objects.requireNonNullElse(fields.integer(BgpTable.MULTIPLIER), defaults.multiplier()),
        fields.isSet(BgpTable.ECHO),
        millis(fields, BgpTable.ECHO_INTERVAL, defaults.echoMillis()),
        fields.isSet(BgpTable.PASSIVE),
        fields.integer(BgpTable.MINIMUM_TTL));
  }

  private int millis(Fields fields, Setting setting, int fallback) {
    Duration given = values.duration(fields, setting);
    return given == null ? fallback : (int) given.toMillis();
  }

  /** Returns a static session; null after a fault. */
  @Nullable StaticEntry session(Fields fields, Map<String, BfdProfile> profiles) {
    int before = faults.count();
    ServiceIp router = values.address(fields, BgpTable.STATIC_ADDRESS);
    SortedSet<String> nodes = fields.nodes(BgpTable.STATIC_NODES, speakers.names());
    ServiceIp source = values.source(fields, BgpTable.STATIC_SOURCE, router, speakers.bind());
    boolean multihop = fields.isSet(BgpTable.STATIC_MULTIHOP);
    if (multihop && !fields.has(BgpTable.STATIC_SOURCE)) {
      fields.fault(
          BgpTable.STATIC_SOURCE,
          "is missing, and multihop BFD needs it",
          "give the next hop of the router's static route, or bind");
    }
    YamlNode choice = fields.node(BgpTable.STATIC_PROFILE);
    if (choice != null && Boolean.FALSE.equals(BgpValues.asFlag(choice))) {
      fields.refuse(
          BgpTable.STATIC_PROFILE,
          "leaves nothing of this entry",
          "give true or a profile, or remove the entry");
    }
    BfdProfile profile =
        Objects.requireNonNullElse(
            values.bfd(fields, BgpTable.STATIC_PROFILE, profiles), BfdProfile.DEFAULT);
    refuseEcho(fields, BgpTable.STATIC_PROFILE, profile, multihop);
    if (router == null || faults.count() > before) {
      return null;
    }
    return new StaticEntry(
        new StaticBfdPeer(new PeerAddress.Ip(router), source, multihop, profile), nodes);
  }

  /** RFC 5883, section 3. */
  static void refuseEcho(
      Fields fields, Setting setting, @Nullable BfdProfile profile, boolean multihop) {
    if (multihop && profile != null && profile.echo()) {
      fields.refuse(
          setting, "has echo mode, which works over one hop only", "give a profile without echo");
    }
  }
}
