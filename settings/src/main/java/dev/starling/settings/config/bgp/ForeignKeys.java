package dev.starling.settings.config.bgp;

import dev.starling.settings.config.Advice;
import dev.starling.settings.config.Nearest;
import dev.starling.settings.config.yaml.Faults;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Advice for keys that users know from keepalived, MetalLB, kube-vip, FRR and BIRD. */
public final class ForeignKeys {
  private static final Pattern SECRET =
      Pattern.compile("(?is).*?(password(?!.?(file|fiel|path))|passwd|secret|md5|bgp.?pass).*");
  private static final Pattern OPTIONS = Pattern.compile(".*\\[]\\.bgp\\.");

  static final Advice PASSWORD =
      new Advice(
          "a password does not belong in this file",
          "put it in a file of its own, and name that in the peer's passwordFile");

  /**
   * The lines for each section. A line has the key that is meant, or else a piece of advice, then
   * {@code =} and the foreign keys in lower-case letters.
   */
  private static final Map<String, List<String>> LINES =
      Map.of(
          "bgp.",
          List.of(
              "localAs = as asn myasn myas localasn nodeasn bgpas routerbgp",
              "peers = neighbor neighbors neighbours bgppeers routers",
              "routerId = id bgprouterid",
              "listenPort = port listen",
              "bfdProfiles = bfdprofile profiles",
              "staticBfd = static",
              "remove it: the section turns BGP on = enable enabled",
              "give it in each entry of bgp.peers = bfd peerasn peeras peeraddress holdtime keepalivetime",
              "give it under bgp of a service = communities localpref aggregationlength owneronly",
              "list the IPs under services, with announce: [bgp] = network networks prefixes advertisements bgpadvertisements"),
          "bgp.peers[].",
          List.of(
              "as = asn peerasn peeras remoteas remoteasn dynamicasn",
              "localAs = myasn myas localasn nodeasn",
              "address = peeraddress peerip neighbor neighbour ip host peer",
              "port = peerport",
              "source = sourceaddress sourceip srcip updatesource localaddress",
              "holdTime = hold timers",
              "keepaliveTime = keepalive keepaliveinterval",
              "connectTime = connect connectretry",
              "multihop = ebgpmultihop",
              "bfd = bfdprofile",
              "gracefulRestart = enablegracefulrestart",
              "dualStack = dualstackaddressfamily",
              "name = description",
              "remove it: a session carries only its own family unless dualStack is true = disablemp",
              "give it under bgp of a service = communities localpref aggregationlength"),
          "bgp.bfdProfiles[].",
          List.of(
              "multiplier = detectmultiplier",
              "receiveInterval = minrx minrxinterval rx",
              "transmitInterval = mintx mintxinterval tx",
              "echo = echomode",
              "passive = passivemode",
              "give receiveInterval and transmitInterval = interval"),
          "bgp.staticBfd[].",
          List.of(
              "address = peer peeraddress neighbor",
              "source = localaddress sourceaddress",
              "bfd = profile bfdprofile"),
          "kubernetes.",
          List.of(
              "pools = ipaddresspools addresspools ippools", "assign = ipam allocate controller"),
          "kubernetes.pools[].",
          List.of("addresses = cidr cidrs range ranges blocks ips", "announce = protocol"),
          "services[].",
          List.of(
              "announce = protocol mode advertise advertisement",
              "list the hosts in prefer, the best one first = priority priorities prio"),
          "options",
          List.of("localPref = localpreference", "communities = community largecommunities"));

  private ForeignKeys() {}

  /**
   * Returns the advice for an unknown key in the section {@code prefix}; null if there is none.
   *
   * @param ofFeatures each optional feature's lines, by section
   */
  public static @Nullable Advice advice(
      String prefix, String key, List<Map<String, List<String>>> ofFeatures) {
    boolean options = OPTIONS.matcher(prefix).matches();
    boolean ofBgp = options || prefix.startsWith("bgp.");
    // The key is not shown: without a space after the colon, the password is a part of it.
    boolean slip =
        prefix.startsWith("bgp.autodiscovery")
            && Nearest.to(key, List.of("passwordSecret")) != null;
    if (ofBgp && !slip && SECRET.matcher(key).matches()) {
      return PASSWORD;
    }
    String letters = key.toLowerCase(Locale.ROOT).replaceAll("[-_ ]", "");
    String problem = "unknown key " + Faults.shown(key);
    if (ofBgp && letters.equals("vrf")) {
      return new Advice("VRFs are not supported", "remove vrf, and peer in the default VRF");
    }
    String meant = meant(options ? "options" : prefix, ofFeatures).get(letters);
    if (meant == null) {
      return null;
    }
    return new Advice(problem, meant.contains(" ") ? meant : "did you mean " + meant + "?");
  }

  /** Returns the key that is meant, or the advice, by the foreign key. */
  private static Map<String, String> meant(
      String section, List<Map<String, List<String>>> ofFeatures) {
    List<String> lines = new ArrayList<>(LINES.getOrDefault(section, List.of()));
    ofFeatures.forEach(feature -> lines.addAll(feature.getOrDefault(section, List.of())));
    Map<String, String> meant = new HashMap<>();
    for (String line : lines) {
      String[] sides = line.split(" = ", 2);
      Stream.of(sides[1].split(" ", -1)).forEach(foreign -> meant.put(foreign, sides[0]));
    }
    return meant;
  }
}
