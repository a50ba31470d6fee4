package dev.starling.speaker.kube.plan.bgp;

import static dev.starling.speaker.kube.plan.bgp.InvalidObjectException.checked;
import static dev.starling.speaker.kube.plan.bgp.InvalidObjectException.invalid;

import dev.starling.frr.model.Community;
import dev.starling.frr.model.Export;
import dev.starling.speaker.core.bgp.plan.Advertisement;
import dev.starling.speaker.core.bgp.plan.ClusterSettings;
import dev.starling.speaker.kube.model.AddressPool;
import dev.starling.speaker.kube.model.Pools;
import dev.starling.speaker.kube.model.SelectorList;
import dev.starling.speaker.kube.model.bgp.BgpKind;
import dev.starling.speaker.kube.model.bgp.BgpObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds the rules of each pool, in BGPAdvertisements and Communities or in the settings. */
final class RouteRules {
  private final LastValid<Map<String, Community>> communities = new LastValid<>();
  private final LastValid<ForPools> advertisements = new LastValid<>();
  private final LastValid<RouteRule> fitting = new LastValid<>();

  record ForPools(Set<String> names, SelectorList selectors, RouteRule rule) {
    boolean selects(AddressPool pool) {
      return selectors.unconstrained()
          ? names.isEmpty() || names.contains(pool.name())
          : names.contains(pool.name()) || selectors.matches(pool.labels());
    }
  }

  /** Returns the rules of IPAddressPools, by pool. */
  Map<String, List<RouteRule>> ofObjects(
      Round round, List<Pools.Pool> pools, Set<String> poolNames, PeerNames peerNames) {
    Map<String, Community> aliases = aliases(round);
    advertisements.advance();
    fitting.advance();
    Map<String, List<RouteRule>> byPool = new HashMap<>();
    for (BgpObject object : round.objects().of(BgpKind.ADVERTISEMENT)) {
      String title = round.titleOf(BgpKind.ADVERTISEMENT, object);
      ForPools found =
          round.convert(
              advertisements, BgpKind.ADVERTISEMENT, object, spec -> convert(title, spec, aliases));
      if (found == null) {
        continue;
      }
      for (String name : new TreeSet<>(found.names)) {
        if (!poolNames.contains(name)) {
          round.rejections().unknownName(title, "spec.ipAddressPools", "IPAddressPool", name);
        }
      }
      peerNames.check(found.rule, "spec.peers");
      for (Pools.Pool pool : pools) {
        if (found.selects(pool.object())) {
          add(Round.keyOf(object), found.rule, pool, round, byPool);
        }
      }
    }
    return byPool;
  }

  /** Returns the rules of the pools in the settings, by pool. */
  Map<String, List<RouteRule>> ofSettings(
      Round round,
      List<Pools.Pool> pools,
      Map<String, ClusterSettings.Pool> settings,
      PeerNames peerNames) {
    for (BgpObject object : round.objects().of(BgpKind.ADVERTISEMENT)) {
      round
          .rejections()
          .note(
              round.titleOf(BgpKind.ADVERTISEMENT, object),
              "noAddressPool",
              "it applies to IPAddressPools, and the namespace has none");
    }
    fitting.advance();
    Map<String, List<RouteRule>> byPool = new HashMap<>();
    for (Pools.Pool pool : pools) {
      ClusterSettings.Pool own = settings.get(pool.name());
      if (own != null) {
        SelectorList nodes = NodeSelectors.of(own.nodes());
        var rule = new RouteRule("pool " + pool.name(), nodes, RouteRule.ALL, own.advertisement());
        peerNames.check(rule, "bgp.peers");
        add("", rule, pool, round, byPool);
      }
    }
    return byPool;
  }

  /** An aggregation that one pool is too small for still applies to the other pools. */
  private void add(
      String key, RouteRule rule, Pools.Pool pool, Round round, Map<String, List<RouteRule>> out) {
    RouteRule fit =
        fitting.get(
            key + " " + pool.name(),
            () -> Aggregation.checked(rule, pool),
            // The pool may have shrunk since.
            last -> Aggregation.misfit(last, pool) == null,
            rule.title(),
            round.rejections());
    if (fit != null) {
      out.computeIfAbsent(pool.name(), _ -> new ArrayList<>()).add(fit);
    }
  }

  static ForPools convert(String title, Spec spec, Map<String, Community> aliases) {
    spec.only(
        "aggregationLength",
        "aggregationLengthV6",
        "localPref",
        "communities",
        "ipAddressPools",
        "ipAddressPoolSelectors",
        "nodeSelectors",
        "peers",
        "serviceSelectors");
    int hostV4 = Advertisement.PLAIN.lengthV4();
    int hostV6 = Advertisement.PLAIN.lengthV6();
    int lengthV4 = (int) spec.number("aggregationLength", 0, hostV4, hostV4);
    int lengthV6 = (int) spec.number("aggregationLengthV6", 0, hostV6, hostV6);
    SelectorList services = spec.selectors("serviceSelectors");
    if (!services.unconstrained() && (lengthV4 != hostV4 || lengthV6 != hostV6)) {
      throw invalid(spec.pathOf("serviceSelectors"), "excludes an aggregation length");
    }
    var advertisement = new Advertisement(lengthV4, lengthV6, export(spec, aliases));
    return new ForPools(
        Set.copyOf(spec.texts("ipAddressPools")),
        spec.selectors("ipAddressPoolSelectors"),
        new RouteRule(title, spec.selectors("nodeSelectors"), services, advertisement));
  }

  private static Export export(Spec spec, Map<String, Community> aliases) {
    String field = spec.pathOf("communities");
    SortedSet<Community> all = new TreeSet<>();
    for (String text : spec.texts("communities")) {
      Community alias = aliases.get(text);
      if (alias == null && !text.contains(":")) {
        throw new InvalidObjectException(
            "missingReference",
            field + ": no valid Community defines " + Literals.quoted(text) + hint(text));
      }
      all.add(alias != null ? alias : checked(field, () -> Community.parse(text)));
    }
    long localPref = spec.number("localPref", 0, Literals.UNSIGNED_32_MAX, 0);
    SortedSet<String> peers = new TreeSet<>(spec.texts("peers"));
    return checked(field, () -> new Export(peers, all, localPref == 0 ? null : localPref));
  }

  /** The settings take the names of well-known communities, and MetalLB's objects do not. */
  private static String hint(String name) {
    String value = Community.WELL_KNOWN.get(name.toLowerCase(Locale.ROOT).replace('_', '-'));
    return value == null ? "" : "; for the well-known community write " + value;
  }

  private Map<String, Community> aliases(Round round) {
    communities.advance();
    Map<String, Community> all = new HashMap<>();
    for (BgpObject object : round.objects().of(BgpKind.COMMUNITY)) {
      Map<String, Community> own =
          round.convert(communities, BgpKind.COMMUNITY, object, spec -> aliasesOf(spec, all));
      if (own != null) {
        own.forEach(all::putIfAbsent);
      }
    }
    return all;
  }

  static Map<String, Community> aliasesOf(Spec spec, Map<String, Community> older) {
    Map<String, Community> own = new HashMap<>();
    for (Spec alias : spec.only("communities").sections("communities")) {
      String name = alias.only("name", "value").text("name");
      Community value = alias.parsed("value", Community::parse);
      if (name.isEmpty() || value == null) {
        throw alias.missing(name.isEmpty() ? "name" : "value");
      }
      Community earlier = own.getOrDefault(name, older.get(name));
      if (earlier != null && !earlier.equals(value)) {
        throw invalid(alias.pathOf("name"), Literals.quoted(name) + " already means " + earlier);
      }
      own.put(name, value);
    }
    return own;
  }
}
