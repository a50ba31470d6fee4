package dev.starling.kube.plan.bgp;

import dev.starling.core.step.bgpplan.ClusterSettings.Discovery;
import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.Password;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.Timers;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.ObjectName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the BGP peers that one entry of {@code bgp.autodiscovery} describes in this node's labels
 * and annotations.
 *
 * <p>Where each rack has its own router, n1 and n2 need different peers. Provisioning tools often
 * write the router's address and AS onto the Node, and without this class the operator would need a
 * BGPPeer for each rack or node.
 *
 * <p>A label wins over an annotation, and that over the entry's default. A Node without any of the
 * keys has no such peer, which is no fault. {@code NodePeersTest} shows each rule.
 */
final class NodePeers {
  private static final Pattern SEPARATOR = Pattern.compile("[,_\\s]+");

  private final Discovery discovery;
  private final KubeNode node;
  private final String origin;
  private final Map<String, String> values = new TreeMap<>();
  private final SortedMap<String, String> sources = new TreeMap<>();

  NodePeers(Discovery discovery, KubeNode node, String origin) {
    this.discovery = discovery;
    this.node = node;
    this.origin = origin;
    take(discovery.fromAnnotations(), node.annotations(), "annotation ");
    take(discovery.fromLabels(), node.labels(), "label ");
  }

  private void take(Map<String, String> keys, Map<String, String> given, String kind) {
    keys.forEach(
        (field, key) -> {
          String value = given.getOrDefault(key, "").strip();
          if (!value.isEmpty()) {
            values.put(field, value);
            sources.put(field, kind + key);
          }
        });
  }

  /**
   * Returns a peer for each address: none if a required field is missing, and the last valid ones
   * if a field is invalid.
   */
  List<PeerCandidate> find(
      String namespace, Passwords passwords, LastPeers memory, Rejections rejections) {
    List<String> missing =
        Stream.of("address", "as", "localAs")
            .filter(field -> !values.containsKey(field) && !discovery.defaults().containsKey(field))
            .map(this::whereToGive)
            .toList();
    if (!missing.isEmpty()) {
      String detail = "missing: " + String.join("; ", missing);
      if (values.isEmpty()) {
        rejections.note(origin, "noNodePeer", detail);
      } else {
        rejections.fault(origin, "incompletePeer", detail);
      }
      return List.of();
    }
    discovery.defaults().forEach(values::putIfAbsent);
    discovery.defaults().keySet().forEach(field -> sources.putIfAbsent(field, "settings"));
    discovery.optionsGiven().forEach(field -> sources.put(field, "settings"));
    // The keys identify the section when the settings change.
    String key =
        new TreeMap<>(discovery.fromLabels())
            + " "
            + new TreeMap<>(discovery.fromAnnotations())
            + origin;
    return memory.get(key, () -> validated(namespace, passwords), origin, rejections);
  }

  private List<PeerCandidate> validated(String namespace, Passwords passwords) {
    try {
      return peers(password(namespace, passwords));
    } catch (InvalidObjectException e) {
      String reason = e.reason().equals("invalidField") ? "invalidPeer" : e.reason();
      throw new InvalidObjectException(reason, e.detail());
    }
  }

  private String whereToGive(String field) {
    List<String> places = new ArrayList<>();
    if (discovery.fromLabels().containsKey(field)) {
      places.add("label " + discovery.fromLabels().get(field));
    }
    if (discovery.fromAnnotations().containsKey(field)) {
      places.add("annotation " + discovery.fromAnnotations().get(field));
    }
    return field + " (" + String.join(" or ", places) + ")";
  }

  private @Nullable Password password(String namespace, Passwords passwords) {
    String name = discovery.passwordSecret();
    if (name == null) {
      return null;
    }
    var secret = new ObjectName(namespace, name);
    sources.put("password", "Secret " + secret);
    return passwords.ofNode(secret, node.name());
  }

  private List<PeerCandidate> peers(@Nullable Password password) {
    List<PeerAddress.Ip> addresses =
        required("address", text -> ips(text).stream().map(PeerAddress.Ip::new).toList());
    List<ServiceIp> from = Objects.requireNonNullElse(parsed("source", NodePeers::ips), List.of());
    if (from.size() > 1 && from.size() != addresses.size()) {
      throw InvalidObjectException.invalid(
          described("source"), "give one address, or one for each peer");
    }
    RemoteAs remoteAs = required("as", Literals::remoteAs);
    long localAs = required("localAs", text -> Literals.positive(text, Literals.UNSIGNED_32_MAX));
    Long port = parsed("port", text -> Literals.positive(text, Literals.UNSIGNED_16_MAX));
    Timers timers =
        Objects.requireNonNullElse(parsed("holdTime", NodePeers::timers), Timers.DEFAULT);
    ServiceIp routerId = parsed("routerId", Literals::routerId);
    List<PeerCandidate> peers = new ArrayList<>();
    for (PeerAddress.Ip address : addresses) {
      ServiceIp source = from.isEmpty() ? null : from.get(Math.min(peers.size(), from.size() - 1));
      Neighbor neighbor =
          InvalidObjectException.checked(
              "peer " + address.text(),
              () ->
                  new Neighbor(
                      Objects.requireNonNullElse(discovery.name(), address.text()),
                      address,
                      port == null ? Neighbor.PORT : port.intValue(),
                      remoteAs,
                      localAs,
                      source,
                      timers,
                      password,
                      discovery.multihop(),
                      discovery.gracefulRestart(),
                      discovery.dualStack(),
                      discovery.bfd()));
      peers.add(new PeerCandidate(neighbor, localAs, routerId, origin, sources));
    }
    return peers;
  }

  /** A label can have neither colons nor commas, so {@code -} and {@code _} stand for them. */
  private static List<ServiceIp> ips(String text) {
    List<String> parts = SEPARATOR.splitAsStream(text).limit(Router.PEERS_MAX + 1).toList();
    if (parts.isEmpty() || parts.size() > Router.PEERS_MAX) {
      throw new IllegalArgumentException("give 1 to " + Router.PEERS_MAX + " addresses");
    }
    return parts.stream()
        .map(part -> Literals.ip(part.contains(".") ? part : part.replace('-', ':')))
        .toList();
  }

  private static Timers timers(String text) {
    int hold = Literals.seconds(Literals.isNumber(text) ? text + "s" : text);
    return Timers.DEFAULT.with(hold, null, null);
  }

  private <T> T required(String field, Function<String, T> parser) {
    return Objects.requireNonNull(parsed(field, parser), field);
  }

  private <T> @Nullable T parsed(String field, Function<String, T> parser) {
    String text = values.get(field);
    return text == null
        ? null
        : InvalidObjectException.checked(described(field), () -> parser.apply(text));
  }

  private String described(String field) {
    return field + " (" + sources.get(field) + ")";
  }
}
