package dev.starling.migrate.kubernetes;

import dev.starling.election.ServiceIp;
import dev.starling.kube.client.json.JsonTree;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects what the origins find. */
final class Draft {
  static final String PASSWORD_SECRET = "bgp-password";
  private static final String PASSWORD_FOLDER = "/etc/starling-bgp";

  final Inventory cluster;
  final Set<String> origins = new LinkedHashSet<>();
  final Set<String> guides = new TreeSet<>();
  final Set<String> classes = new TreeSet<>();
  final PoolLayout pools = new PoolLayout();
  final SpeakerNodes speakers = new SpeakerNodes();

  /** The Services of kube-vip and Cilium, by key. */
  final Map<String, Served> served = new TreeMap<>();

  /** The keys of the Services whose IPs or requests break a rule of the allocator. */
  final Set<String> misfits = new TreeSet<>();

  final Set<JsonTree> peers = new LinkedHashSet<>();
  final Set<JsonTree> bfdProfiles = new LinkedHashSet<>();
  final Set<JsonTree> discoveries = new LinkedHashSet<>();

  /** Where each entry of the password Secret comes from. */
  final Map<String, String> passwords = new TreeMap<>();

  final Set<String> notes = new LinkedHashSet<>();
  final Set<String> risks = new LinkedHashSet<>();

  /** The leases to delete, by namespace. */
  final Map<String, Set<String>> leases = new TreeMap<>();

  String namespace = "starling-system";
  boolean hasKubeVipProvider;
  private JsonTree others = JsonTree.of();

  /** A Service as its origin serves it. {@code nodes} may announce it on layer 2. */
  record Served(
      JsonTree service, List<ServiceIp> ips, Announcement announcement, Set<String> nodes) {
    Served and(Served other) {
      Set<String> all = new TreeSet<>(nodes);
      all.addAll(other.nodes);
      return new Served(service, ips, announcement.and(other.announcement), all);
    }
  }

  Draft(Inventory cluster) {
    this.cluster = cluster;
  }

  void found(String program, JsonTree object) {
    origins.add(program + ": " + object.title());
    guides.add(program.toLowerCase(Locale.ROOT));
  }

  void serve(Served service) {
    classes.add(Inventory.classOf(service.service()));
    served.merge(service.service().key(), service, Served::and);
  }

  /** Records a difference that costs no IP. */
  void note(JsonTree object, String text) {
    notes.add(object.title() + ": " + text);
  }

  /** Records what may silence an address, or makes the prediction unreliable. */
  void risk(JsonTree object, String text) {
    risks.add(object.title() + ": " + text);
  }

  void leaveLease(String namespace, String name) {
    leases.computeIfAbsent(namespace, _ -> new TreeSet<>()).add(name);
  }

  /** Sets the chart's value at a path. */
  void set(Object value, String... path) {
    Object nested = value;
    for (int i = path.length - 1; i > 0; i--) {
      nested = Map.of(path[i], nested);
    }
    others = others.merge(new JsonTree(Map.of(path[0], nested)));
  }

  /** Mounts the password Secret, and returns the file of an entry. */
  String passwordFile(String name, String source) {
    String entry = name.replaceAll("[^-.\\w]", "-");
    passwords.putIfAbsent(entry, source);
    set(
        List.of(
            JsonTree.of(
                "name", PASSWORD_SECRET, "secret", JsonTree.of("secretName", PASSWORD_SECRET))),
        "extraVolumes");
    set(
        List.of(
            JsonTree.of("name", PASSWORD_SECRET, "mountPath", PASSWORD_FOLDER, "readOnly", true)),
        "extraVolumeMounts");
    return PASSWORD_FOLDER + "/" + entry;
  }

  /** Returns the Helm values. */
  JsonTree values() {
    Set<String> peerNames =
        Stream.concat(peers.stream(), discoveries.stream())
            .map(peer -> peer.text("name"))
            .collect(Collectors.toSet());
    boolean zebra =
        peers.stream()
            .anyMatch(
                peer ->
                    Stream.of("bfd", "interface", "dualStack")
                        .anyMatch(field -> peer.at(field).exists()));
    return JsonTree.of(
            "loadBalancerClasses",
            classes.equals(Set.of("")) ? null : classes,
            "pools",
            pools.values(served.values(), peerNames, notes),
            "bgp",
            peerNames.isEmpty() ? null : JsonTree.of("enabled", true, "bfd", zebra ? true : null),
            "settings",
            JsonTree.of(
                "bgp",
                JsonTree.of(
                    "peers", peers, "bfdProfiles", bfdProfiles, "autodiscovery", discoveries)))
        .merge(others)
        .merge(speakers.values(cluster));
  }
}
