package dev.starling.core.step.links;

import dev.starling.core.ServicePlan;
import dev.starling.election.ServiceIp;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;

/**
 * The rules by which a plan is mapped to the interfaces of one node.
 *
 * @param node the name of this node
 * @param bind the address that the speaker uses for the group
 * @param anyLink what {@code ServicePlan.ANY_LINK} stands for
 * @param witnesses the configured witnesses; if empty, a link's default gateways are used
 * @param speakers the addresses of the other speakers, as far as they are known
 * @param reservesHostAddresses whether the addresses of the node and its gateways are refused as
 *     service IPs. The author of a settings file knows the network; a tenant who creates a Service
 *     need not
 * @param ipLinks the link names of each IP of the services that name cards for their IPs. The plan
 *     has all names of such a service, so that its IPs have the same candidates
 * @param cardPrefixes the prefix length of each IP with {@code address: link}
 * @param gateways the router for the replies of each IP that names one
 * @param withOnClaim the names of the services that have {@code onClaim}
 * @param yielding the IPs that are not defended against another machine, but reported by {@code
 *     Note.TakenOver}, so that the source of the plan can drop them
 */
public record LinkPolicy(
    String node,
    InetAddress bind,
    AnyLink anyLink,
    List<InetAddress> witnesses,
    Set<InetAddress> speakers,
    boolean reservesHostAddresses,
    Map<ServiceIp, SortedSet<String>> ipLinks,
    Map<ServiceIp, Integer> cardPrefixes,
    Map<ServiceIp, ServiceIp> gateways,
    Set<String> withOnClaim,
    Set<ServiceIp> yielding) {

  /** Copies the collections. */
  public LinkPolicy {
    witnesses = List.copyOf(witnesses);
    speakers = Set.copyOf(speakers);
    ipLinks = Map.copyOf(ipLinks);
    cardPrefixes = Map.copyOf(cardPrefixes);
    gateways = Map.copyOf(gateways);
    withOnClaim = Set.copyOf(withOnClaim);
    yielding = Set.copyOf(yielding);
  }

  /** A policy without settings for single IPs. */
  public LinkPolicy(
      String node,
      InetAddress bind,
      AnyLink anyLink,
      List<InetAddress> witnesses,
      Set<InetAddress> speakers,
      boolean reservesHostAddresses) {
    this(
        node,
        bind,
        anyLink,
        witnesses,
        speakers,
        reservesHostAddresses,
        Map.of(),
        Map.of(),
        Map.of(),
        Set.of(),
        Set.of());
  }

  /**
   * Whether the service may be claimed on weak evidence. A unique IP needs a quorum, and no probe
   * would reveal a second primary or a second route.
   */
  public boolean toleratesTwoOwners(ServicePlan service) {
    return !service.unique() && !service.isRouted() && !withOnClaim.contains(service.name());
  }

  /** The interfaces that a service uses if it names none. */
  public sealed interface AnyLink {}

  /** The interface that has the bind address. */
  public record BindLink() implements AnyLink {}

  /** Every interface whose name matches none of these regular expressions. */
  public record AllExcept(List<String> patterns) implements AnyLink {
    /** Copies the list. */
    public AllExcept {
      patterns = List.copyOf(patterns);
    }
  }
}
