package dev.starling.core.ownership.placement;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds the standing of a peer that no speaker runs for. */
public final class PeerStandings {
  private PeerStandings() {}

  /** Returns the standings of peers that declare only these shares. */
  public static Standings of(String self, Map<String, SortedMap<ServiceIp, Integer>> allotments) {
    SortedMap<String, Standing> peers = new TreeMap<>();
    allotments.forEach(
        (peer, ips) -> peers.put(peer, Standing.NEUTRAL.with(new Allotment(ips), 16_000)));
    return new Standings(self, List.of(Standing.NEUTRAL), peers, new TreeMap<>(), true);
  }

  /** Returns the field of a node with a failback time; {@code share} is null without the spread. */
  public static List<Byte> field(
      boolean stable, SortedSet<ServiceIp> held, @Nullable Allotment allotment) {
    var bid = new Bid(ServiceHealth.HEALTHY, stable, Bid.UNLISTED);
    Standing plain =
        Standing.of(SeverityCodec.HOSTS, bid, Standing.LONG_AGO, 0, List.of(), held, 16_000);
    return (allotment == null ? plain : plain.with(allotment, 16_000)).field();
  }
}
