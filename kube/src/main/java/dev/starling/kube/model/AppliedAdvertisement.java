package dev.starling.kube.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.ipam.syntax.FaultReason;
import dev.starling.ipam.syntax.Limits;
import dev.starling.kube.model.L2Advertisement.Preference;
import dev.starling.kube.model.ObjectFault.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One L2Advertisement, validated and applied to the current nodes: which of them it selects, and
 * how much it prefers each. The {@link Resolver} builds it once for a snapshot. Otherwise each
 * Service would match every selector against every node again.
 *
 * <p>An invalid entry is dropped and reported, and never widens the advertisement. If its only
 * interface name is invalid, it selects no interface rather than all, so that a typo does not
 * announce an IP on every network. {@code ObjectFaultsTest} shows that.
 *
 * @param interfaces the valid interface names; null for all interfaces
 * @param scores the preference score of each selected node
 */
public record AppliedAdvertisement(
    L2Advertisement object,
    SelectorList pools,
    SelectorList services,
    @Nullable SortedSet<String> interfaces,
    SortedMap<String, Long> scores) {

  public static AppliedAdvertisement of(
      L2Advertisement object, Collection<KubeNode> nodes, ObjectFaults faults) {
    String name = object.name();
    SelectorList nodeSelectors = faults.anyOf(object.nodeSelectors(), name);
    List<Preference> preferences = preferencesOf(object, faults);
    SortedMap<String, Long> scores = new TreeMap<>();
    for (KubeNode node : nodes) {
      if (nodeSelectors.matches(node.labels())) {
        long score = 0;
        for (Preference preference : preferences) {
          score += preference.selector().matches(node.labels()) ? preference.weight() : 0;
        }
        scores.put(node.name(), score);
      }
    }
    return new AppliedAdvertisement(
        object,
        faults.anyOf(object.poolSelectors(), name),
        faults.anyOf(object.serviceSelectors(), name),
        interfacesOf(object, faults),
        Collections.unmodifiableSortedMap(scores));
  }

  /** Whether the advertisement names or selects the pool, or has neither names nor selectors. */
  public boolean isFor(AddressPool pool) {
    boolean all = object.pools().isEmpty() && pools.unconstrained();
    return all || object.pools().contains(pool.name()) || pools.matchesOne(pool.labels());
  }

  private static List<Preference> preferencesOf(L2Advertisement object, ObjectFaults faults) {
    List<Preference> usable = new ArrayList<>();
    List<Preference> preferences =
        faults.limited(
            object.preferences(), Limits.ENTRIES_OF_LIST, Kind.ADVERTISEMENT, object.name());
    for (Preference preference : preferences) {
      FaultReason fault = preference.selector().fault();
      if (preference.weight() < 1 || preference.weight() > Limits.WEIGHT) {
        fault = FaultReason.WEIGHT;
      }
      if (fault == null) {
        usable.add(preference);
      } else {
        faults.add(Kind.ADVERTISEMENT, object.name(), fault, preference.toString());
      }
    }
    return usable;
  }

  private static @Nullable SortedSet<String> interfacesOf(
      L2Advertisement object, ObjectFaults faults) {
    if (object.interfaces().isEmpty()) {
      return null;
    }
    SortedSet<String> names = new TreeSet<>();
    List<String> listed =
        faults.limited(
            object.interfaces(), Limits.ENTRIES_OF_LIST, Kind.ADVERTISEMENT, object.name());
    for (String name : listed) {
      if (isInterfaceName(name)) {
        names.add(name);
      } else {
        faults.add(Kind.ADVERTISEMENT, object.name(), FaultReason.INTERFACE_NAME, name);
      }
    }
    return names;
  }

  /** Whether Linux would give an interface this name. */
  private static boolean isInterfaceName(String name) {
    return !name.isEmpty()
        && name.getBytes(UTF_8).length <= Limits.INTERFACE_NAME_BYTES
        && !name.equals(".")
        && !name.equals("..")
        && name.codePoints()
            .noneMatch(c -> c == '/' || c == ':' || Character.isWhitespace(c) || c < ' ');
  }
}
