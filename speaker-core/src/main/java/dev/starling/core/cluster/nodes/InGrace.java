package dev.starling.core.cluster.nodes;

import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.PeerWait;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The state of a node within its <i>restart grace</i>: its speaker is gone for a restart, and its
 * host serves on. {@code restart.AbsentNodes} begins and ends this state.
 *
 * <p>While n1's speaker restarts, n1's kernel still forwards packets, but nothing on n1 answers ARP
 * for its IPs. For each IP, the node that would take it over answers with n1's MAC address instead;
 * that node is the <i>proxy</i>. This object has what the election and the proxy need for that:
 * when the grace ends, which IPs it covers, and the probes of n1's kernel. Without it n1 would
 * count as failed, and each restart would move its IPs and break their connections. See {@code
 * RestartSimTest}.
 */
public final class InGrace {
  private final Departure departure;
  public final long endNanos;

  /** Whether the previous speaker left this grace, for a peer that may well be running. */
  public final boolean restored;

  /** The members that saw the node leave, and so may honour its grace too. */
  public final Set<MemberId> peersAtDeparture;

  /** The peers among those that a merge has brought back, until they have declared the grace. */
  public final Set<MemberId> rejoined = new HashSet<>();

  /** The wait for the peers to declare the grace too. */
  public final PeerWait declarations = new PeerWait(Delays.SKEW_NANOS);

  /**
   * The IPs that get no proxy: it never claimed them, another host has, or this node resumes them.
   */
  public final Set<ServiceIp> moved = new HashSet<>();

  /** The other IPs wait for it too, but an answer could lead their clients to the wrong host. */
  public Predicate<ServiceIp> isKnownToServe = _ -> true;

  public final KernelProbes probes = new KernelProbes();

  /** When its kernel last answered this speaker; 0 if never. */
  public long lastHeardNanos;

  /** The IPs for which this speaker answers as the proxy. Replaced, never modified. */
  public Set<ServiceIp> answered = Set.of();

  private SortedMap<ServiceIp, String> proxies = new TreeMap<>();
  private List<ServiceIp> declared;

  public InGrace(Departure departure, Set<MemberId> peersAtDeparture, long nowNanos) {
    this(departure, peersAtDeparture, /* restored= */ false, nowNanos);
  }

  private InGrace(
      Departure departure, Set<MemberId> peersAtDeparture, boolean restored, long nowNanos) {
    this.departure = departure;
    this.peersAtDeparture = peersAtDeparture;
    this.restored = restored;
    declared = departure.held();
    endNanos = Instants.after(nowNanos, departure.graceMillis());
  }

  /** Returns a grace from the restart file. */
  public static InGrace restored(Departure departure, long nowNanos) {
    return new InGrace(departure, Set.of(), /* restored= */ true, nowNanos);
  }

  public Departure departure() {
    return departure;
  }

  public String node() {
    return departure.node();
  }

  /** Takes the proxies of an election, in which this speaker's node is {@code self}. */
  public void elected(SortedMap<ServiceIp, String> next, String self) {
    proxies = next;
    Stream<ServiceIp> proxied = next.keySet().stream().filter(ip -> self.equals(next.get(ip)));
    declared = Stream.concat(departure.held().stream(), proxied).distinct().toList();
  }

  /** Returns the node that answers for each IP in the absent node's name, by the last election. */
  public SortedMap<ServiceIp, String> proxies() {
    return proxies;
  }

  /** Returns what its next speaker may resume: its holds, then the IPs whose proxy this node is. */
  public List<ServiceIp> declared() {
    return declared;
  }
}
