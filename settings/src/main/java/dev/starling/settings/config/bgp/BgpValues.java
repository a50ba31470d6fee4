package dev.starling.settings.config.bgp;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.RemoteAs;
import dev.starling.settings.config.AddressReader;
import dev.starling.settings.config.Nearest;
import dev.starling.settings.config.Value;
import dev.starling.settings.config.yaml.YamlNode;
import java.net.InetAddress;
import java.time.Duration;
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
final class BgpValues {
  private static final long AS_TRANS = 23_456;
  private static final Pattern ASDOT = Pattern.compile("([0-9]{1,5})\\.([0-9]{1,5})");
  private static final Pattern AS_PREFIX = Pattern.compile("(?i)ASN? ?([0-9]{1,10})");
  private static final Pattern KUBE_VIP_PEER =
      Pattern.compile("(?s)([0-9]+(\\.[0-9]+){3}|\\[.*]):[0-9]+:.*");

  private BgpValues() {}

  /** Returns an AS number. */
  static @Nullable Long as(Value value) {
    String text = value.raw();
    Matcher dotted = ASDOT.matcher(text);
    Matcher prefixed = AS_PREFIX.matcher(text);
    if (dotted.matches()) {
      long high = Long.parseLong(dotted.group(1));
      long low = Long.parseLong(dotted.group(2));
      if (high <= 0xffff && low <= 0xffff) {
        String plain = "write " + (high << 16 | low);
        value.refuse(
            "is in asdot notation",
            low == 0 ? plain + ", or " + high + " if it is a decimal" : plain);
        return null;
      }
    } else if (prefixed.matches()) {
      value.refuse("is not a number", "write " + prefixed.group(1));
      return null;
    }
    Long as = value.number();
    if (as != null && as == AS_TRANS) {
      value.refuse("only stands in for a 4-byte AS number", "give that number");
      return null;
    }
    return as;
  }

  static @Nullable RemoteAs remoteAs(Value value) {
    String word = value.raw().toLowerCase(Locale.ROOT);
    for (RemoteAs dynamic : RemoteAs.Dynamic.values()) {
      if (dynamic.text().equals(word)) {
        return dynamic;
      }
    }
    if (word.matches("[a-z]+")) {
      value.refuse("is unknown", "give a number, internal (iBGP) or external (eBGP)");
      return null;
    }
    Long as = as(value);
    return as == null ? null : new RemoteAs.Fixed(as);
  }

  static @Nullable ServiceIp routerId(Value value) {
    ServiceIp id = AddressReader.any(value);
    if (id != null && (id.isIpv6() || id.address().isAnyLocalAddress())) {
      value.refuse(
          "is not a router ID",
          "give an IPv4 address other than 0.0.0.0, also for IPv6 sessions, or leave it out");
      return null;
    }
    return id;
  }

  /** Returns the address of a router, or of this node's end of a session. */
  static @Nullable ServiceIp address(Value value) {
    String text = value.raw();
    // Neither form is shown, since both may hold a password.
    if (KUBE_VIP_PEER.matcher(text).matches() || text.contains("password")) {
      value.fault(
          "has more than an address",
          "give the address alone, and the rest under the keys as, passwordFile and multihop");
      return null;
    }
    boolean linkLocal = text.toLowerCase(Locale.ROOT).startsWith("fe80:");
    if (value.setting().equals(BgpTable.ADDRESS)
        && (linkLocal || text.matches("[a-z][a-z0-9]*[0-9]"))) {
      value.refuse(
          linkLocal ? "is link-local" : "is not an IP address",
          "give the router's global address, or for an unnumbered peer interface instead of address");
      return null;
    }
    InetAddress address = AddressReader.ofSpeaker(value);
    return address == null ? null : new ServiceIp(address);
  }

  /** Returns the local address of a session with {@code router}. */
  static @Nullable ServiceIp source(
      Value value, @Nullable ServiceIp router, @Nullable InetAddress bind) {
    ServiceIp source;
    if (isBind(value)) {
      source = bind == null ? null : new ServiceIp(bind);
    } else {
      source = address(value);
    }
    if (source != null && router != null && source.isIpv6() != router.isIpv6()) {
      value.refuse(
          "is not in the same address family as the router's address",
          "give an " + family(router) + " address of the node");
      return null;
    }
    if (source != null && source.equals(router) && !source.address().isLoopbackAddress()) {
      value.refuse("is the router's address", "give an address of the node");
      return null;
    }
    return source;
  }

  /** Returns a timer of BGP, which counts whole seconds. */
  static @Nullable Integer seconds(Value value) {
    Duration duration = duration(value);
    if (duration != null && duration.toMillisPart() != 0) {
      value.refuse(
          "has a fraction of a second", "give whole seconds; for faster detection use bfd");
      return null;
    }
    return duration == null ? null : Integer.valueOf((int) duration.toSeconds());
  }

  /** Returns a duration. FRR and MetalLB take bare numbers, so the fault names their unit. */
  static @Nullable Duration duration(Value value) {
    String text = value.raw();
    if (text.equals("0") && value.setting().min() == 0) {
      return Duration.ZERO;
    }
    if (text.matches("[1-9][0-9]{0,4}")) {
      boolean millis = Objects.requireNonNullElse(value.setting().defaultText(), "").endsWith("ms");
      value.refuse("has no unit", "did you mean " + text + (millis ? "ms?" : "s?"));
      return null;
    }
    return value.duration();
  }

  /** Returns the parameters that {@code bfd} selects; null also for {@code false}. */
  static @Nullable BfdProfile bfd(Value value, Map<String, BfdProfile> profiles) {
    if (value.node() instanceof YamlNode.Entries) {
      value.fault(
          "is a section with keys",
          "give true, or the name of an entry of bgp.bfdProfiles with these values");
      return null;
    }
    Boolean on = value.quietly().flag();
    if (on != null) {
      return on ? BfdProfile.DEFAULT : null;
    }
    String name = value.name();
    if (name != null && !profiles.containsKey(name)) {
      String otherwise = "add it there, or give true for the defaults";
      value.refuse("is not in bgp.bfdProfiles", Nearest.remedy(name, profiles.keySet(), otherwise));
    }
    return name == null ? null : profiles.get(name);
  }

  static boolean isBind(Value value) {
    return value.raw().equals("bind");
  }

  static String family(ServiceIp ip) {
    return ip.isIpv6() ? "IPv6" : "IPv4";
  }
}
