package dev.starling.settings.config.bgp;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.StaticBfdPeer;
import dev.starling.settings.config.NodeNames;
import dev.starling.settings.config.Section;
import dev.starling.settings.config.Setting;
import dev.starling.settings.config.Value;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads {@code bgp.bfdProfiles} and the elements of {@code bgp.staticBfd}. */
final class BfdReader {

  private BfdReader() {}

  static SortedMap<String, BfdProfile> profiles(Section bgp) {
    SortedMap<String, BfdProfile> profiles = new TreeMap<>();
    for (Value item : bgp.get(BgpTable.PROFILES).entries()) {
      Section section = item.confidential("{name: fast, transmitInterval: 50ms}");
      if (section != null) {
        add(section, profiles);
      }
    }
    return profiles;
  }

  private static void add(Section fields, Map<String, BfdProfile> profiles) {
    Value named = fields.get(BgpTable.PROFILE_NAME);
    String name = named.name();
    BfdProfile profile = profile(fields);
    if (name == null) {
      return;
    }
    if (named.quietly().flag() != null) {
      named.refuse("means true or false as a value of bfd", "give another name");
    } else if (profiles.putIfAbsent(name, profile) != null) {
      named.refuseRepeat();
    }
  }

  private static BfdProfile profile(Section fields) {
    BfdProfile defaults = BfdProfile.DEFAULT;
    return new BfdProfile(
        millis(fields, BgpTable.RECEIVE_INTERVAL, defaults.receiveMillis()),
        millis(fields, BgpTable.TRANSMIT_INTERVAL, defaults.transmitMillis()),
        Objects.requireNonNullElse(
            fields.get(BgpTable.MULTIPLIER).integer(), defaults.multiplier()),
        fields.flag(BgpTable.ECHO),
        millis(fields, BgpTable.ECHO_INTERVAL, defaults.echoMillis()),
        fields.flag(BgpTable.PASSIVE),
        fields.get(BgpTable.MINIMUM_TTL).integer());
  }

  private static int millis(Section fields, Setting setting, int fallback) {
    Duration given = BgpValues.duration(fields.get(setting));
    return given == null ? fallback : (int) given.toMillis();
  }

  /** Returns a static session; null after a fault. */
  static @Nullable StaticEntry session(
      Section fields, Speakers speakers, Map<String, BfdProfile> profiles) {
    int before = fields.faultCount();
    ServiceIp router = BgpValues.address(fields.get(BgpTable.STATIC_ADDRESS));
    SortedSet<String> nodes = NodeNames.read(fields.get(BgpTable.STATIC_NODES), speakers.names());
    ServiceIp source =
        BgpValues.source(fields.get(BgpTable.STATIC_SOURCE), router, speakers.bind());
    boolean multihop = fields.flag(BgpTable.STATIC_MULTIHOP);
    if (multihop && !fields.has(BgpTable.STATIC_SOURCE)) {
      fields.fault(
          BgpTable.STATIC_SOURCE,
          "is missing, and multihop BFD needs it",
          "give the next hop of the router's static route, or bind");
    }
    Value choice = fields.get(BgpTable.STATIC_PROFILE);
    if (Boolean.FALSE.equals(choice.quietly().flag())) {
      choice.refuse("disables this whole entry", "give true or a profile, or remove the entry");
    }
    BfdProfile profile =
        Objects.requireNonNullElse(BgpValues.bfd(choice, profiles), BfdProfile.DEFAULT);
    refuseEcho(choice, profile, multihop);
    if (router == null || fields.faultCount() > before) {
      return null;
    }
    return new StaticEntry(
        new StaticBfdPeer(new PeerAddress.Ip(router), source, multihop, profile), nodes);
  }

  /** RFC 5883, section 3. */
  static void refuseEcho(Value choice, @Nullable BfdProfile profile, boolean multihop) {
    if (multihop && profile != null && profile.echo()) {
      choice.refuse("has echo mode, which works over one hop only", "give a profile without echo");
    }
  }
}
