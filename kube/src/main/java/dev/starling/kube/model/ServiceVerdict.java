package dev.starling.kube.model;

import dev.starling.election.ServiceIp;
import java.util.List;
import java.util.SortedMap;

/**
 * The {@link Resolver}'s decision on one Service: it is announced by one of these candidates, or it
 * is withheld for this reason. The planner builds the core's plan from the first kind. The log, the
 * Events and {@code starling why} explain a silent IP from the second.
 */
public sealed interface ServiceVerdict {
  /** The nodes that are excluded, each with the first reason that applies. */
  SortedMap<String, NodeExclusion> excluded();

  /**
   * The Service is to be announced.
   *
   * @param pool the pool that has its IPs
   * @param ips the distinct IPs, in the order of its status
   * @param candidates by node, at least one
   * @param unique whether a partition without a majority stays silent
   */
  record Announced(
      String pool,
      List<ServiceIp> ips,
      SortedMap<String, Candidate> candidates,
      SortedMap<String, NodeExclusion> excluded,
      boolean unique)
      implements ServiceVerdict {
    /** Does not copy the maps, because many Services share them. Callers must not modify them. */
    public Announced {
      ips = List.copyOf(ips);
    }

    /**
     * Returns the IP that is hashed to elect the owner of all {@code ips}. As in MetalLB it is the
     * first one, so a dual-stack Service has one owner. Services that share an IP may thus elect
     * different owners; {@link Resolution#shared} reports that.
     */
    public ServiceIp decidingIp() {
      return ips.getFirst();
    }
  }

  /**
   * No node announces the Service.
   *
   * @param text the offending value, such as the IP; may be empty
   * @param excluded empty if the Service was withheld before the nodes were checked
   */
  record Withheld(WithheldReason reason, String text, SortedMap<String, NodeExclusion> excluded)
      implements ServiceVerdict {}
}
