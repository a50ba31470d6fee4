package dev.starling.kube.plan.bgp;

import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Community;
import dev.starling.frr.model.Password;
import dev.starling.kube.model.Pools;
import dev.starling.kube.model.SelectorList;
import dev.starling.kube.model.Violation;
import dev.starling.kube.model.Violation.ObjectKey;
import dev.starling.kube.model.bgp.BgpKind;
import dev.starling.kube.model.bgp.BgpObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds what is wrong with a set of BGP objects: bad fields, references to nothing, and objects
 * that contradict each other, such as two peers with one address on one node.
 *
 * <p>MetalLB has an admission webhook for that, and Starling has none. So acceptance runs these
 * checks on each edit, and keeps the last accepted version if the edit adds a violation. Otherwise
 * one typo in a BGPPeer would end its session on every node.
 *
 * <p>All speakers must refuse the same edits. The checks therefore cover the objects of all nodes,
 * and read no Secret. They use the planner's own converters, so that they accept what it can plan.
 * {@code RefusedEditsTest} shows refusals.
 */
public final class BgpChecks {
  /** Stands in for each Secret, because a node reads only those of its own peers. */
  private static final Password ANY_PASSWORD = new Password("unread");

  private final String namespace;
  private final List<Pools.Pool> pools;
  private final List<SortedMap<String, String>> nodes;
  private final List<Violation> found = new ArrayList<>();
  private final Map<String, PeerSpec.Profile> profiles = new HashMap<>();
  private final Map<String, Community> aliases = new HashMap<>();
  private final Map<String, ObjectKey> definitions = new HashMap<>();
  private final Map<String, ObjectKey> formerDefinitions = new HashMap<>();
  private final List<Peer> peers = new ArrayList<>();
  private final List<Rule> rules = new ArrayList<>();

  private record Peer(ObjectKey key, SelectorList nodes, PeerCandidate candidate) {}

  private record Rule(ObjectKey key, RouteRule rule, List<Pools.Pool> pools) {}

  private BgpChecks(
      String namespace, List<Pools.Pool> pools, List<SortedMap<String, String>> nodes) {
    this.namespace = namespace;
    this.pools = pools;
    this.nodes = nodes;
  }

  /**
   * Returns the violations.
   *
   * @param formerCommunities the accepted Communities, to blame the one that has lost a name
   * @param nodes the labels of each node
   */
  public static List<Violation> of(
      Function<BgpKind, List<BgpObject>> objects,
      List<BgpObject> formerCommunities,
      String namespace,
      List<Pools.Pool> pools,
      List<SortedMap<String, String>> nodes) {
    var former = new BgpChecks(namespace, pools, nodes);
    former.each(BgpKind.COMMUNITY, _ -> formerCommunities, former::community);
    var checks = new BgpChecks(namespace, pools, nodes);
    checks.formerDefinitions.putAll(former.definitions);
    checks.each(BgpKind.BFD_PROFILE, objects, checks::profile);
    checks.each(BgpKind.COMMUNITY, objects, checks::community);
    checks.each(BgpKind.PEER, objects, checks::peer);
    checks.each(BgpKind.ADVERTISEMENT, objects, checks::advertisement);
    return checks.found;
  }

  private void each(
      BgpKind kind, Function<BgpKind, List<BgpObject>> objects, Consumer<BgpObject> check) {
    for (BgpObject object : objects.apply(kind).stream().sorted(BgpObject.BY_AGE).toList()) {
      try {
        check.accept(object);
      } catch (InvalidObjectException e) {
        ObjectKey own = key(kind, object);
        List<ObjectKey> causes = Stream.concat(referenced(object, e), Stream.of(own)).toList();
        found.add(new Violation(causes, e.reason(), e.detail()));
      }
    }
  }

  /** Returns the objects whose edit or deletion may have broken a reference. */
  private Stream<ObjectKey> referenced(BgpObject object, InvalidObjectException fault) {
    if (fault.detail().startsWith("spec.bfdProfile")
        && object.spec().get("bfdProfile") instanceof String name) {
      return Stream.of(new ObjectKey(BgpKind.BFD_PROFILE.title(), name));
    }
    if (fault.reason().equals("missingReference")
        && object.spec().get("communities") instanceof List<?> names) {
      return names.stream()
          .map(Object::toString)
          .filter(name -> !aliases.containsKey(name))
          .flatMap(name -> Stream.ofNullable(formerDefinitions.get(name)));
    }
    return Stream.empty();
  }

  private static ObjectKey key(BgpKind kind, BgpObject object) {
    return new ObjectKey(kind.title(), object.name());
  }

  private void refuseRepeats(ObjectKey key, String field, List<?> entries) {
    Optional.ofNullable(Violation.repeated(key, field, entries)).ifPresent(found::add);
  }

  private void profile(BgpObject object) {
    var values = ObjectPeers.profile(Spec.of(object));
    profiles.put(object.name(), new PeerSpec.Profile(values, object.spec().keySet()));
  }

  private void community(BgpObject object) {
    ObjectKey key = key(BgpKind.COMMUNITY, object);
    Spec spec = Spec.of(object);
    Map<String, Community> own = PoolRouteRules.aliasesOf(spec, Map.of());
    List<String> names = spec.sections("communities").stream().map(it -> it.text("name")).toList();
    refuseRepeats(key, "communities", names);
    own.forEach(aliases::putIfAbsent);
    for (String name : names) {
      ObjectKey other = definitions.putIfAbsent(name, key);
      if (other != null && !other.equals(key)) {
        conflict(other, key, "invalidField", "both define " + Literals.quoted(name));
      }
    }
  }

  private void peer(BgpObject object) {
    ObjectKey key = key(BgpKind.PEER, object);
    SelectorList selectors = Spec.of(object).selectors("nodeSelectors");
    refuseRepeats(key, "nodeSelectors", selectors.selectors());
    PeerCandidate candidate =
        new PeerSpec(object, namespace, key.toString()).candidate(profiles, _ -> ANY_PASSWORD);
    for (Peer other : peers) {
      String clash = clash(other.candidate, candidate);
      if (clash != null && shareNode(other.nodes, selectors)) {
        conflict(other.key, key, "invalidPeer", "have " + clash + " on one node");
      }
    }
    peers.add(new Peer(key, selectors, candidate));
  }

  /** Returns why one node cannot have both peers, or null. */
  private static @Nullable String clash(PeerCandidate one, PeerCandidate other) {
    if (one.neighbor().address().equals(other.neighbor().address())) {
      return "the same address";
    }
    ServiceIp id = one.routerId();
    if (id != null && other.routerId() != null && !id.equals(other.routerId())) {
      return "different router IDs";
    }
    return isInternal(one) && isInternal(other) && one.routerAs() != other.routerAs()
        ? "different local AS numbers for iBGP"
        : null;
  }

  private static boolean isInternal(PeerCandidate peer) {
    return peer.neighbor().remoteAs().isInternalTo(peer.neighbor().localAs());
  }

  private void advertisement(BgpObject object) {
    ObjectKey key = key(BgpKind.ADVERTISEMENT, object);
    Spec spec = Spec.of(object);
    PoolRouteRules.ForPools converted = PoolRouteRules.convert(key.toString(), spec, aliases);
    for (String field : List.of("ipAddressPools", "communities", "peers")) {
      refuseRepeats(key, field, spec.texts(field));
    }
    for (String field : List.of("ipAddressPoolSelectors", "nodeSelectors")) {
      refuseRepeats(key, field, spec.selectors(field).selectors());
    }
    List<Pools.Pool> selected =
        pools.stream().filter(it -> converted.selects(it.object())).toList();
    var rule = new Rule(key, converted.rule(), selected);
    for (Pools.Pool pool : selected) {
      String misfit = Aggregation.misfit(rule.rule, pool);
      if (misfit != null) {
        found.add(new Violation(List.of(key), "aggregationTooShort", misfit));
      }
    }
    for (Rule other : rules) {
      if (preferencesConflict(other, rule)) {
        conflict(
            other.key, key, "localPrefConflict", "give one route different values of localPref");
      }
    }
    rules.add(rule);
  }

  /** Advertisements with Service selectors may never meet, so they are not compared. */
  private boolean preferencesConflict(Rule one, Rule other) {
    var first = Objects.requireNonNull(one.rule.advertisement());
    var second = Objects.requireNonNull(other.rule.advertisement());
    return one.rule.services().unconstrained()
        && other.rule.services().unconstrained()
        && one.pools.stream()
            .filter(
                pool ->
                    RouteScope.losesTo(first, second, pool)
                        || RouteScope.losesTo(second, first, pool))
            .anyMatch(other.pools::contains)
        && shareNode(one.rule.nodes(), other.rule.nodes());
  }

  private boolean shareNode(SelectorList one, SelectorList other) {
    return nodes.stream().anyMatch(labels -> one.matches(labels) && other.matches(labels));
  }

  private void conflict(ObjectKey older, ObjectKey newer, String reason, String predicate) {
    String detail = "%s and %s %s".formatted(older.name(), newer.name(), predicate);
    found.add(new Violation(List.of(older, newer), reason, detail));
  }
}
