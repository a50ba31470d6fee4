package dev.starling.speaker.core;

import dev.starling.election.Election;
import dev.starling.election.NodeFacts;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Whom a drain waits for: those who take over what this speaker gives up. Anybody else may be out
 * of reach, and to wait for him would leave two owners until he is given up.
 */
final class Heirs {
  private final String node;
  private @Nullable SortedMap<String, NodeFacts> facts;
  private SortedMap<ServiceIp, String> owners = new TreeMap<>();
  private SortedSet<String> nodes = new TreeSet<>();

  Heirs(String node) {
    this.node = node;
  }

  /** The services are others: so may the heirs be. */
  void forget() {
    facts = null;
  }

  /**
   * Who has to confirm what {@code own} wants before it is in effect. Where it is no drain, that is
   * everybody.
   */
  List<MemberId> of(Roster roster, OwnDescription own, Ownership ownership) {
    List<MemberId> others = roster.others();
    if (!own.isHandingOver()) {
      return others;
    }
    elect(roster.facts(own.wanted()), ownership);
    return others.stream()
        .filter(member -> !roster.knows(member) || nodes.contains(roster.nameOf(member)))
        .toList();
  }

  /* Asked in each step of a drain, and each confirmation is one. */
  private void elect(SortedMap<String, NodeFacts> now, Ownership ownership) {
    if (now.equals(facts) && owners.equals(ownership.owners())) {
      return;
    }
    facts = now;
    owners = ownership.owners();
    SortedSet<String> found = new TreeSet<>();
    for (Ownership.Wanted want : ownership.wanted().values()) {
      if (node.equals(owners.get(want.ip()))) {
        String heir = Election.owner(want.demand(), want.order(), now);
        if (heir != null) {
          found.add(heir);
        } else {
          // Who takes over may be known to others by now: any that the services allow.
          for (String name : now.keySet()) {
            if (want.demand().eligibility().of(name) != null) {
              found.add(name);
            }
          }
        }
      }
    }
    nodes = found;
  }
}
