package dev.starling.core.step;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The evidence that this host's own links work: when a <i>witness</i> has last replied on each. A
 * witness is a neighbour outside the cluster, usually the router. All probes that test a link leave
 * through this class, also those to a peer or another neighbour in place of a witness. It records
 * every reply of a witness, whichever part has asked.
 *
 * <p>When n2 hears nothing of n1, either n1 has failed or n2 is cut off. A witness's reply from
 * after that silence began rules the second out. Each reader asks at its own pace and keeps its own
 * threshold, because the price of a wrong answer differs:
 *
 * <ul>
 *   <li>{@code OutageCheck} delays an eviction while the switch may pause.
 *   <li>{@code DeadHostCheck} ends a restart grace.
 *   <li>{@code OwnerWatch} lets one of a pair claim IPs before the view.
 *   <li>{@code WitnessMonitor} lets a speaker that is alone claim IPs.
 *   <li>{@code TieLink} lets half of the hosts have a primary.
 *   <li>{@code PathCheck} demotes a link that the peers have proved dead.
 * </ul>
 */
public final class OwnLinks {
  /**
   * When a reply arrived.
   *
   * @param listeningNanos the same moment on the {@code ListeningClock}
   */
  public record Reply(long nanos, long listeningNanos) {}

  private static final class Link {
    /** A link that is down loses its routes. It keeps its witnesses, whose silence then counts. */
    List<ServiceIp> witnesses = List.of();

    @Nullable Reply last;
    @Nullable Reply lastOfSettings;
  }

  private final Map<String, Link> links = new HashMap<>();

  /** Follows a link's addresses. */
  public void addressed(Event.LinkAddressed next) {
    if (!next.witnesses().isEmpty()) {
      link(next.link()).witnesses = next.witnesses();
    }
  }

  private Link link(String name) {
    return links.computeIfAbsent(name, _ -> new Link());
  }

  /** Forgets a link that has vanished. */
  void removed(String name) {
    links.remove(name);
  }

  /** Records the reply to any probe, if it comes from a witness of its link. */
  public void answered(Event.ProbeAnswered reply, Reply when) {
    Link link = links.get(reply.link());
    if (link != null && link.witnesses.contains(reply.target())) {
      link.last = later(link.last, when);
    }
  }

  /** Records the reply to {@link #askSettingsWitnesses}. */
  public void heard(String name, Reply when) {
    Link link = link(name);
    link.last = later(link.last, when);
    link.lastOfSettings = later(link.lastOfSettings, when);
  }

  /** Two threads report replies, so those may be read out of order. */
  private static Reply later(@Nullable Reply known, Reply next) {
    return known != null && known.nanos - next.nanos > 0 ? known : next;
  }

  /** Returns the witnesses on the link's own segment: those of the settings, or its gateways. */
  public List<ServiceIp> witnesses(String name) {
    Link link = links.get(name);
    return link == null ? List.of() : link.witnesses;
  }

  public @Nullable Reply lastReply(String name) {
    Link link = links.get(name);
    return link == null ? null : link.last;
  }

  /** Leaves out a gateway that stands in for the witnesses of the settings on this link. */
  public @Nullable Reply lastReplyOfSettings(String name) {
    Link link = links.get(name);
    return link == null ? null : link.lastOfSettings;
  }

  /** Whether a reply has arrived on the link at or after that time of the listening clock. */
  public boolean hasReplySince(String name, long listeningNanos) {
    Reply reply = lastReply(name);
    return reply != null && reply.listeningNanos - listeningNanos >= 0;
  }

  /** Probes each of the link's {@link #witnesses} by broadcast. */
  public void ask(String name, StepEffects out) {
    witnesses(name).forEach(ip -> out.frame(probe(name, ip, null)));
  }

  /** Returns the probe of one neighbour, by unicast if its MAC address is given. */
  public static Effect probe(String name, ServiceIp neighbour, @Nullable MacAddress mac) {
    return new Effect.ProbeLink(name, neighbour, mac);
  }

  /** Returns the probes of a few machines that have been seen on the link. */
  public static Effect askNeighbours(String name) {
    return new Effect.ProbeNeighbours(name);
  }

  /**
   * Returns the probe of the witnesses of the settings, also of those outside the link's subnets.
   * If the settings name none, it goes to the link's gateways.
   */
  public static Effect askSettingsWitnesses(String name) {
    return new Effect.AskWitness(name);
  }
}
