package dev.starling.core.ownership.placement;

import dev.starling.core.Event;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.PeerField;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What the peers have declared about their own ranks: their {@link Standing}s, and how long they
 * have held their IPs. {@link Placement} adds this node's standing, and elects by all of them.
 */
final class DeclaredStandings {
  final PeerField<Standing> declared =
      new PeerField<>(FieldCodec.STANDING, this::parse, Standing.NEUTRAL);

  private final MemberTable members;
  private final PeerField<Seniority> seniorities =
      new PeerField<>(FieldCodec.SENIORITY, Seniority::parse, Seniority.UNDECLARED);
  private SeverityCodec codec = SeverityCodec.HOSTS;
  private SortedMap<String, Standing> byNode = new TreeMap<>();
  private Map<String, Holds.Peer> holders = Map.of();

  DeclaredStandings(MemberTable members) {
    this.members = members;
  }

  void plan(Event.PlanChanged changed) {
    codec = SeverityCodec.of(changed);
  }

  private @Nullable Standing parse(List<Byte> field) {
    return Standing.parse(codec, field);
  }

  /** Reads the members' descriptions, and returns whether a standing has changed. */
  boolean update() {
    declared.update(members);
    SortedMap<String, Standing> next = new TreeMap<>(declared.byNode());
    // The rank of a departed node is irrelevant. It stays, so that a failover sorts few IPs.
    SortedSet<String> absent = new TreeSet<>(byNode.keySet());
    members.others().forEach(member -> absent.remove(members.nameOf(member)));
    absent.retainAll(members.knownNodes());
    absent.forEach(name -> next.put(name, of(name).withoutIps()));
    boolean changed = !next.equals(byNode);
    byNode = next;
    readHolders();
    return changed;
  }

  private void readHolders() {
    seniorities.update(members);
    holders = new TreeMap<>();
    for (MemberId member : members.others()) {
      String name = members.nameOf(member);
      SortedSet<ServiceIp> held = of(name).held();
      if (!held.isEmpty()) {
        holders.put(name, new Holds.Peer(held, seniorities.of(name), isSettled(member)));
      }
    }
  }

  private boolean isSettled(MemberId member) {
    return members.descriptionOf(member).settled();
  }

  boolean areAllSettled() {
    return members.hasAllFields() && members.others().stream().allMatch(this::isSettled);
  }

  Standing of(String node) {
    return byNode.getOrDefault(node, Standing.NEUTRAL);
  }

  /** Returns the standings by node. A later {@link #update} leaves the map as it is. */
  SortedMap<String, Standing> byNode() {
    return byNode;
  }

  /** Returns the standings of the settled members, in the order of the view. */
  List<Standing> settled() {
    List<Standing> settled = new ArrayList<>();
    for (MemberId member : members.others()) {
      Standing standing = byNode.get(members.nameOf(member));
      if (isSettled(member) && standing != null) {
        settled.add(standing);
      }
    }
    return settled;
  }

  /** Returns the members that hold any IP, by node. */
  Map<String, Holds.Peer> holders() {
    return holders;
  }

  /** Returns the IPs that a peer holds by a failback time, or has in its allotment. */
  List<ServiceIp> heldBy(String peer) {
    Standing standing = of(peer);
    SortedSet<ServiceIp> ips = new TreeSet<>(standing.held());
    standing.allotment().generations().keySet().stream()
        .filter(standing.allotment()::has)
        .forEach(ip -> ips.add(ip));
    return List.copyOf(ips);
  }

  /** A starting speaker declares itself healthy before its first results, so it does not count. */
  boolean passesOnAPeer(ServiceIp ip) {
    declared.update(members);
    for (MemberId member : members.others()) {
      Standing.Entry entry = declared.of(members.nameOf(member)).entries().get(ip);
      if (entry != null && entry.bid().health() != ServiceHealth.EXCLUDED && isSettled(member)) {
        return true;
      }
    }
    return false;
  }
}
