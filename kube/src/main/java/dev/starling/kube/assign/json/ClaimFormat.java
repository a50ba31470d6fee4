package dev.starling.kube.assign.json;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.model.ServiceKey;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The form of a claim as a Lease. The name has the IP in hex. An annotation lists the holders,
 * separated by commas, each as {@code namespace/name uid version}.
 */
public final class ClaimFormat {
  public static final String LABEL = "starling.dev/claim";
  public static final String HOLDERS = "starling.dev/holders";

  /** An informational annotation that the speakers do not read. */
  static final String IP = "starling.dev/ip";

  private static final String PREFIX = "starling-ip-";
  private static final Pattern NAME = Pattern.compile(PREFIX + "([0-9a-f]{8}|[0-9a-f]{32})");

  /** Further words are ignored, so that a later version may add some. */
  private static final Pattern HOLDER =
      Pattern.compile("([^/ ]+)/([^/ ]+) ([^ ]+) ([0-9]{1,18})(?: .*)?");

  private ClaimFormat() {}

  public static String name(ServiceIp ip) {
    return PREFIX + HexFormat.of().formatHex(ip.address().getAddress());
  }

  /** Returns the IP of a claim's name, or null if the name is no claim's. */
  static @Nullable ServiceIp ip(String name) {
    Matcher matcher = NAME.matcher(name);
    if (!matcher.matches()) {
      return null;
    }
    var ip = ServiceIp.ofBytes(HexFormat.of().parseHex(matcher.group(1)));
    // An IPv4-mapped address would be a second name for one IP.
    return name(ip).equals(name) ? ip : null;
  }

  static String text(List<Claim.Holder> holders) {
    return holders.stream()
        .map(holder -> holder.key() + " " + holder.uid() + " " + holder.version())
        .collect(Collectors.joining(", "));
  }

  /** Returns the holders, or null if any is malformed. */
  static @Nullable List<Claim.Holder> holders(String text) {
    List<Claim.Holder> holders = new ArrayList<>();
    for (String entry : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      Matcher matcher = HOLDER.matcher(entry.strip());
      long version = matcher.matches() ? Long.parseLong(matcher.group(4)) : 0;
      if (version == 0) {
        return null;
      }
      var key = new ServiceKey(matcher.group(1), matcher.group(2));
      holders.add(new Claim.Holder(key, matcher.group(3), version));
    }
    return List.copyOf(holders);
  }
}
