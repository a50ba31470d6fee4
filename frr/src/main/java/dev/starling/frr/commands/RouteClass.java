package dev.starling.frr.commands;

import dev.starling.frr.model.Export;
import dev.starling.frr.model.PeerAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** One combination of peers and attributes, as bgpd has it. */
final class RouteClass {
  /** The tag of its prefixes, and the sequence number of its entries. */
  final int number;

  final Set<Export> exports;

  /** Its entry in each neighbor's outbound map. An entry is never edited. */
  final Map<PeerAddress, Policy> entries = new HashMap<>();

  /** How many prefixes have its tag. */
  int prefixes;

  /** Whether an entry is outdated, so that its prefixes must move to a new class. */
  boolean retired;

  RouteClass(int number, Set<Export> exports) {
    this.number = number;
    this.exports = exports;
  }

  /** Returns the route map that tags its prefixes. */
  String map() {
    return "CLASS-" + number;
  }
}
