package dev.starling.speaker.config.bgp;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.RemoteAs;
import dev.starling.speaker.config.Addresses;
import dev.starling.speaker.config.Fields;
import dev.starling.speaker.config.Nearest;
import dev.starling.speaker.config.Section;
import dev.starling.speaker.config.Setting;
import dev.starling.speaker.config.Values;
import dev.starling.speaker.config.yaml.Faults;
import dev.starling.speaker.config.yaml.YamlNode;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the kinds of value that only BGP has. Null means that a value is absent or has a noted
 * fault.
 */
public final class BgpValues {
  private static final long AS_TRANS = 23_456;
  private static final Pattern ASDOT = Pattern.compile("([0-9]{1,5})\\.([0-9]{1,5})");
  private static final Pattern AS_PREFIX = Pattern.compile("(?i)ASN? ?([0-9]{1,10})");
  private static final Pattern KUBE_VIP_PEER =
      Pattern.compile("(?s)([0-9]+(\\.[0-9]+){3}|\\[.*]):[0-9]+:.*");

  private final Faults faults;
  private final Values values;
  private final Addresses addresses;

  public BgpValues(Faults faults) {
    this.faults = faults;
    this.values = new Values(faults);
    this.addresses = new Addresses(faults);
  }

  /** Returns an AS number. */
  public @Nullable Long as(Fields fields, Setting setting) {
    String text = text(fields, setting);
    Matcher dotted = ASDOT.matcher(text);
    Matcher prefixed = AS_PREFIX.matcher(text);
    if (dotted.matches()) {
      long high = Long.parseLong(dotted.group(1));
      long low = Long.parseLong(dotted.group(2));
      if (high <= 0xffff && low <= 0xffff) {
        String plain = "write " + (high << 16 | low);
        fields.refuse(
            setting,
            "is in asdot notation",
            low == 0 ? plain + ", or " + high + " if it is a decimal" : plain);
        return null;
      }
    } else if (prefixed.matches()) {
      fields.refuse(setting, "is no number", "write " + prefixed.group(1));
      return null;
    }
    Long as = fields.number(setting);
    if (as != null && as == AS_TRANS) {
      fields.refuse(setting, "only stands in for a 4-byte AS number", "give that number");
      return null;
    }
    return as;
  }

  @Nullable RemoteAs remoteAs(Fields fields, Setting setting) {
    if (!fields.has(setting)) {
      return null;
    }
    String word = text(fields, setting).toLowerCase(Locale.ROOT);
    for (RemoteAs dynamic : RemoteAs.Dynamic.values()) {
      if (dynamic.text().equals(word)) {
        return dynamic;
      }
    }
    if (word.matches("[a-z]+")) {
      fields.refuse(setting, "is unknown", "give a number, internal (iBGP) or external (eBGP)");
      return null;
    }
    Long as = as(fields, setting);
    return as == null ? null : new RemoteAs.Fixed(as);
  }

  @Nullable ServiceIp routerId(Fields fields, Setting setting) {
    YamlNode node = fields.node(setting);
    ServiceIp id = node == null ? null : addresses.any(node, fields.path(setting));
    if (id != null && (id.isIpv6() || id.address().isAnyLocalAddress())) {
      fields.refuse(
          setting,
          "is no router ID",
          "give an IPv4 address other than 0.0.0.0, also for IPv6 sessions, or leave it out");
      return null;
    }
    return id;
  }

  /** Returns the address of a router, or of this node's end of a session. */
  @Nullable ServiceIp address(Fields fields, Setting setting) {
    YamlNode node = fields.node(setting);
    if (node == null) {
      return null;
    }
    String text = text(fields, setting);
    // Neither form is shown, since both may hold a password.
    if (KUBE_VIP_PEER.matcher(text).matches() || text.contains("password")) {
      fields.fault(
          setting,
          "has more than an address",
          "give the address alone, and the rest as as, passwordFile and multihop");
      return null;
    }
    boolean linkLocal = text.toLowerCase(Locale.ROOT).startsWith("fe80:");
    if (setting.equals(BgpTable.ADDRESS) && (linkLocal || text.matches("[a-z][a-z0-9]*[0-9]"))) {
      fields.refuse(
          setting,
          linkLocal ? "is link-local" : "is no IP address",
          "give the router's global address, or for an unnumbered peer interface instead of address");
      return null;
    }
    InetAddress address = addresses.ofSpeaker(node, fields.path(setting));
    return address == null ? null : new ServiceIp(address);
  }

  /** Returns the local address of a session with {@code router}. */
  @Nullable ServiceIp source(
      Fields fields, Setting setting, @Nullable ServiceIp router, @Nullable InetAddress bind) {
    ServiceIp source;
    if (isBind(fields, setting)) {
      source = bind == null ? null : new ServiceIp(bind);
    } else {
      source = address(fields, setting);
    }
    if (source != null && router != null && source.isIpv6() != router.isIpv6()) {
      fields.refuse(
          setting,
          "is of another family than the router's address",
          "give an " + family(router) + " address of the node");
      return null;
    }
    if (source != null && source.equals(router) && !source.address().isLoopbackAddress()) {
      fields.refuse(setting, "is the router's address", "give an address of the node");
      return null;
    }
    return source;
  }

  /** Returns a timer of BGP, which counts whole seconds. */
  @Nullable Integer seconds(Fields fields, Setting setting) {
    Duration duration = duration(fields, setting);
    if (duration != null && duration.toMillisPart() != 0) {
      fields.refuse(
          setting,
          "has a fraction of a second",
          "give whole seconds; for faster detection use bfd");
      return null;
    }
    return duration == null ? null : Integer.valueOf((int) duration.toSeconds());
  }

  /** Returns a duration. FRR and MetalLB take bare numbers, so the fault names their unit. */
  @Nullable Duration duration(Fields fields, Setting setting) {
    YamlNode node = fields.node(setting);
    String text = text(fields, setting);
    if (text.equals("0") && setting.min() == 0) {
      return Duration.ZERO;
    }
    if (text.matches("[1-9][0-9]{0,4}")) {
      boolean millis = Objects.requireNonNullElse(setting.defaultText(), "").endsWith("ms");
      fields.refuse(setting, "has no unit", "did you mean " + text + (millis ? "ms?" : "s?"));
      return null;
    }
    return node == null ? null : values.duration(node, fields.path(setting), setting);
  }

  /** Returns the parameters that {@code bfd} selects; null also for {@code false}. */
  public @Nullable BfdProfile bfd(
      Fields fields, Setting setting, Map<String, BfdProfile> profiles) {
    YamlNode node = fields.node(setting);
    if (node == null) {
      return null;
    }
    if (node instanceof YamlNode.Entries) {
      fields.fault(
          setting,
          "is a section with keys",
          "give true, or the name of an entry of bgp.bfdProfiles with these values");
      return null;
    }
    Boolean on = asFlag(node);
    if (on != null) {
      return on ? BfdProfile.DEFAULT : null;
    }
    String name = fields.name(setting);
    if (name != null && !profiles.containsKey(name)) {
      String meant = Nearest.to(name, profiles.keySet());
      fields.refuse(
          setting,
          "is not in bgp.bfdProfiles",
          meant == null
              ? "add it there, or give true for the defaults"
              : "did you mean " + meant + "?");
    }
    return name == null ? null : profiles.get(name);
  }

  /**
   * Returns the keys of a section; null after a fault. Text in its place is not shown, because a
   * peer of kube-vip or a piece of frr.conf may hold a password.
   */
  public @Nullable Section section(
      @Nullable YamlNode node, String prefix, String path, String example) {
    if (node instanceof YamlNode.Scalar && !node.isNothing()) {
      faults.add(node, path, "is a single value", "give a section, such as " + example);
      return null;
    }
    Section section = new Section(Section.orEmpty(node), prefix, path + ".", faults);
    return section.readable() ? section : null;
  }

  /** Returns the elements of a list of sections. */
  List<YamlNode> entries(Fields fields, Setting setting) {
    YamlNode node = fields.node(setting);
    return node instanceof YamlNode.Scalar ? List.of(node) : fields.items(setting);
  }

  static @Nullable Boolean asFlag(YamlNode node) {
    return new Values(new Faults()).flag(node, "");
  }

  static boolean isBind(Fields fields, Setting setting) {
    return text(fields, setting).equals("bind");
  }

  static String family(ServiceIp ip) {
    return ip.isIpv6() ? "IPv6" : "IPv4";
  }

  private static String text(Fields fields, Setting setting) {
    return fields.node(setting) instanceof YamlNode.Scalar scalar ? scalar.text().strip() : "";
  }
}
