package dev.starling.kube.plan.bgp;

import static dev.starling.kube.plan.bgp.InvalidObjectException.checked;
import static dev.starling.kube.plan.bgp.InvalidObjectException.invalid;

import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.BfdProfile;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Password;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Timers;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.bgp.BgpObject;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the spec of one of MetalLB's BGPPeers into a session for FRR, with MetalLB's defaults.
 * Both the planner and the checks of an edit use it.
 *
 * <p>A field that is unknown, unsupported or contradictory refuses the whole peer, and the fault
 * names it. If a field such as {@code vrf} were skipped, the node would open a session that the
 * operator did not ask for. {@code ObjectPeersTest} shows each field and each refusal.
 */
final class PeerSpec {
  /** The hold and keepalive times of MetalLB with FRR, which the routers are known to accept. */
  private static final Timers TIMERS = Timers.DEFAULT.with(180, null, null);

  private static final Pattern SECRET_NAME =
      Pattern.compile("[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?");

  /** Each field that gives a setting, with the name of that setting. */
  private static final Map<String, String> SETTINGS =
      Map.ofEntries(
          Map.entry("myASN", "localAs"),
          Map.entry("localASN", "localAs"),
          Map.entry("peerASN", "as"),
          Map.entry("dynamicASN", "as"),
          Map.entry("peerAddress", "address"),
          Map.entry("interface", "interface"),
          Map.entry("sourceAddress", "source"),
          Map.entry("peerPort", "port"),
          Map.entry("holdTime", "holdTime"),
          Map.entry("keepaliveTime", "keepaliveTime"),
          Map.entry("connectTime", "connectTime"),
          Map.entry("routerID", "routerId"),
          Map.entry("password", "password"),
          Map.entry("bfdProfile", "bfd"),
          Map.entry("enableGracefulRestart", "gracefulRestart"),
          Map.entry("ebgpMultiHop", "multihop"),
          Map.entry("dualStackAddressFamily", "dualStack"));

  private static final String[] FIELDS =
      Stream.concat(
              SETTINGS.keySet().stream(),
              Stream.of("nodeSelectors", "passwordSecret", "vrf", "disableMP"))
          .toArray(String[]::new);

  private final String name;
  private final String namespace;
  private final String origin;
  private final Spec spec;
  private final SortedMap<String, String> sources = new TreeMap<>();

  /** A BFDProfile, and the names of the fields that it has. */
  record Profile(BfdProfile values, Set<String> fields) {}

  PeerSpec(BgpObject object, String namespace, String origin) {
    name = object.name();
    this.namespace = namespace;
    this.origin = origin;
    spec = Spec.of(object);
  }

  PeerCandidate candidate(Map<String, Profile> profiles, Function<ObjectName, Password> passwords) {
    spec.only(FIELDS);
    if (spec.has("vrf")) {
      throw spec.unsupported("vrf");
    }
    boolean dualStack = spec.flag("dualStackAddressFamily");
    if (spec.flag("disableMP") && dualStack) {
      throw invalid(spec.pathOf("disableMP"), "contradicts dualStackAddressFamily");
    }
    long routerAs = as("myASN");
    if (routerAs == 0) {
      throw spec.missing("myASN");
    }
    SETTINGS.keySet().stream()
        .filter(spec::has)
        .forEach(it -> sources.put(SETTINGS.get(it), origin));
    RemoteAs remoteAs = remoteAs();
    PeerAddress address = address();
    ServiceIp routerId = spec.parsed("routerID", Literals::routerId);
    boolean multihop = spec.flag("ebgpMultiHop");
    if (multihop && remoteAs.isInternalTo(routerAs)) {
      throw invalid(spec.pathOf("ebgpMultiHop"), "is for eBGP, and this peer is in the local AS");
    }
    int port = (int) spec.number("peerPort", 0, Literals.UNSIGNED_16_MAX, 0);
    Neighbor neighbor =
        checked(
            spec.pathOf("sourceAddress"),
            () ->
                new Neighbor(
                    name,
                    address,
                    port == 0 ? Neighbor.PORT : port,
                    remoteAs,
                    localAs(routerAs, remoteAs),
                    spec.parsed("sourceAddress", Literals::ip),
                    timers(),
                    password(passwords),
                    multihop,
                    spec.flag("enableGracefulRestart"),
                    dualStack,
                    bfd(profiles, address)));
    return new PeerCandidate(neighbor, routerAs, routerId, origin, sources, references(profiles));
  }

  private PeerCandidate.References references(Map<String, Profile> profiles) {
    String profileName = spec.text("bfdProfile");
    Profile profile = profiles.get(profileName);
    return new PeerCandidate.References(
        namespace,
        profileName,
        profile == null ? Set.of() : profile.fields,
        spec.section("passwordSecret").text("name"));
  }

  private long as(String field) {
    return spec.number(field, 0, Literals.UNSIGNED_32_MAX, 0);
  }

  private void requireOneOf(String one, String other) {
    if (spec.has(one) && spec.has(other)) {
      throw invalid(spec.pathOf(one), "excludes " + other);
    }
    if (!spec.has(one) && !spec.has(other)) {
      throw spec.missing(one + " or " + other);
    }
  }

  private RemoteAs remoteAs() {
    requireOneOf("peerASN", "dynamicASN");
    if (spec.has("peerASN")) {
      return new RemoteAs.Fixed(as("peerASN"));
    }
    return switch (spec.text("dynamicASN")) {
      case "internal" -> RemoteAs.Dynamic.INTERNAL;
      case "external" -> RemoteAs.Dynamic.EXTERNAL;
      default -> throw invalid(spec.pathOf("dynamicASN"), "must be internal or external");
    };
  }

  private long localAs(long routerAs, RemoteAs remoteAs) {
    long shown = as("localASN");
    if (shown == 0 || shown == routerAs) {
      return routerAs;
    }
    if (remoteAs.isInternalTo(routerAs) || remoteAs.isInternalTo(shown)) {
      throw invalid(spec.pathOf("localASN"), "is for eBGP, and this peer is in the local AS");
    }
    return shown;
  }

  private PeerAddress address() {
    requireOneOf("peerAddress", "interface");
    PeerAddress ip = spec.parsed("peerAddress", text -> new PeerAddress.Ip(Literals.ip(text)));
    return ip != null
        ? ip
        : checked(spec.pathOf("interface"), () -> new PeerAddress.Link(spec.text("interface")));
  }

  private Timers timers() {
    Integer hold = spec.parsed("holdTime", Literals::seconds);
    Integer given = spec.parsed("keepaliveTime", Literals::seconds);
    // Older versions of MetalLB store 0s for a missing keepalive time.
    Integer keepalive = given == null || given == 0 ? null : given;
    Integer connect = spec.parsed("connectTime", Literals::seconds);
    Timers held = checked(spec.pathOf("holdTime"), () -> TIMERS.with(hold, null, null));
    Timers kept = checked(spec.pathOf("keepaliveTime"), () -> held.with(hold, keepalive, null));
    return checked(spec.pathOf("connectTime"), () -> kept.with(null, null, connect));
  }

  private @Nullable Password password(Function<ObjectName, Password> passwords) {
    Spec reference = spec.section("passwordSecret").only("name", "namespace");
    String secretName = reference.text("name");
    if (secretName.isEmpty()) {
      return spec.parsed("password", Password::new);
    }
    if (spec.has("password")) {
      throw invalid(spec.pathOf("password"), "excludes passwordSecret");
    }
    if (!SECRET_NAME.matcher(secretName).matches()) {
      throw invalid(reference.pathOf("name"), "is not a valid Secret name");
    }
    // As in MetalLB, the Secret is in the BGPPeer's namespace, whichever the reference names.
    var secret = new ObjectName(namespace, secretName);
    sources.put("password", "Secret " + secret);
    return passwords.apply(secret);
  }

  private @Nullable BfdProfile bfd(Map<String, Profile> profiles, PeerAddress address) {
    String profileName = spec.text("bfdProfile");
    if (profileName.isEmpty()) {
      return null;
    }
    Profile profile = profiles.get(profileName);
    String field = spec.pathOf("bfdProfile");
    if (profile == null) {
      throw new InvalidObjectException(
          "missingReference", field + ": no valid BFDProfile is named " + profileName);
    }
    if (profile.values.echo() && address instanceof PeerAddress.Ip(ServiceIp ip) && ip.isIpv6()) {
      throw invalid(field, profileName + " has echoMode, which does not work over IPv6");
    }
    return profile.values;
  }
}
