package dev.starling.speaker.config.bgp;

import dev.starling.frr.model.Export;
import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.Setting.Kind;
import java.util.List;

/** The rows {@code announce} and {@code bgp} of a service or a pool in the table of settings. */
public record AnnounceTable(
    String prefix,
    Setting announce,
    Setting ownerOnly,
    Setting peers,
    Setting communities,
    Setting localPref,
    Setting lengthV4,
    Setting lengthV6) {
  /** Those of a service. */
  public static final AnnounceTable SERVICES = under("services[].");

  /** Returns the rows for the elements of a list, such as {@code services[].}. */
  public static AnnounceTable under(String prefix) {
    String bgp = prefix + "bgp.";
    return new AnnounceTable(
        prefix,
        row(
            prefix + "announce",
            Kind.NAMES,
            "`l2`",
            1,
            3,
            "Any of `l2` (ARP and NDP), `bgp`, and `static`: routers have static routes, and the sessions of `bgp.staticBfd` are up only while the node can serve the IPs."),
        row(
            bgp + "ownerOnly",
            Kind.FLAG,
            "`false`",
            0,
            0,
            "Only the elected owner of an IP announces it to routers. Otherwise every healthy node does."),
        row(
            bgp + "peers",
            Kind.NAMES,
            "every peer",
            0,
            1_024,
            "Names of the BGP peers that get the routes."),
        row(
            bgp + "communities",
            Kind.NAMES,
            "none",
            0,
            Export.COMMUNITIES_MAX,
            "Communities of the routes: `65000:1`, `large:65000:1:2`, or a well-known name such as `no-export`."),
        row(
            bgp + "localPref",
            Kind.INTEGER,
            "none",
            0,
            BgpTable.UNSIGNED_32_MAX,
            "Local preference of the routes. Only iBGP peers get it."),
        row(
            bgp + "aggregationLength",
            Kind.INTEGER,
            "`32`",
            1,
            32,
            "Length of the prefix that is announced for an IPv4 address."),
        row(
            bgp + "aggregationLengthV6",
            Kind.INTEGER,
            "`128`",
            1,
            128,
            "The same for an IPv6 address."));
  }

  /** Returns the rows, in the order of the table. */
  public List<Setting> all() {
    return List.of(announce, ownerOnly, peers, communities, localPref, lengthV4, lengthV6);
  }

  private static Setting row(
      String key, Kind kind, String fallback, long min, long max, String doc) {
    return BgpTable.setting(key, kind, fallback, min, max, true, doc);
  }
}
