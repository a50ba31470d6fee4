package dev.starling.settings.config.assign;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.syntax.AddressRange;
import dev.starling.ipam.syntax.RangeText;
import dev.starling.settings.config.Advice;
import dev.starling.settings.config.yaml.Faults;
import org.jspecify.annotations.Nullable;

/** Normalises and diagnoses the entries of {@code kubernetes.pools[].addresses}. */
final class PoolAddresses {
  private PoolAddresses() {}

  /** Returns an entry in MetalLB's syntax if it is a single address or has stray spaces. */
  static String normalised(String text) {
    if (AddressRange.parse(text) instanceof AddressRange) {
      return text;
    }
    String trimmed = text.replaceAll("\\h", " ").strip();
    ServiceIp single = ServiceIp.parse(trimmed);
    String entry = single == null ? trimmed : single.text() + (single.isIpv6() ? "/128" : "/32");
    return AddressRange.parse(entry) instanceof AddressRange ? entry : text;
  }

  /** Returns what is wrong with an entry, or null. */
  static @Nullable Advice fault(String text) {
    if (!(AddressRange.parse(text) instanceof RangeText.Refused refused)) {
      return null;
    }
    String shown = Faults.shown(text);
    return switch (refused.reason()) {
      case PREFIX_LENGTH ->
          new Advice(shown + " has no valid prefix length", "give 0 to 32, or to 128 for IPv6");
      case RANGE_REVERSED ->
          new Advice(shown + " ends before it starts", "give the lower address first");
      case RANGE_OF_TWO_FAMILIES ->
          new Advice(shown + " mixes IPv4 and IPv6", "give each family an entry of its own");
      default -> new Advice(shown + " is not an address, prefix or range", remedy(text));
    };
  }

  private static String remedy(String text) {
    if (text.matches(".*[\\u2010-\\u2015\\u2212].*")) {
      return "replace the typographic dash with a hyphen (-)";
    }
    String[] ends = text.split(" *- *", -1);
    if (ends.length == 2 && ends[0].contains(".")) {
      String full = ends[0] + "-" + ends[0].substring(0, ends[0].lastIndexOf('.') + 1) + ends[1];
      if (AddressRange.parse(full) instanceof AddressRange) {
        return "did you mean " + full + "?";
      }
    }
    return text.contains(",")
        ? "give each range as an element of the list"
        : "give one such as 192.0.2.10, 192.0.2.16/28 or 192.0.2.10-192.0.2.20";
  }
}
