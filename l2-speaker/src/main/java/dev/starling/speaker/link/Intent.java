package dev.starling.speaker.link;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.config.SpeakerConfig;
import dev.starling.speaker.core.Plan;
import dev.starling.speaker.core.ServicePlan;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a speaker is to do, before it is known which interfaces its node has.
 *
 * @param config its settings
 * @param plan what another source than the settings plans; null if they name the services
 * @param speakers the addresses of the other speakers, as far as they are known
 * @param notGeneral names of interfaces that are not meant where a service names none
 */
public record Intent(
    SpeakerConfig config,
    @Nullable Plan plan,
    Set<InetAddress> speakers,
    List<Pattern> notGeneral) {
  /** Copies the collections. */
  public Intent {
    speakers = Set.copyOf(speakers);
    notGeneral = List.copyOf(notGeneral);
  }

  /** One whose services are in the settings. */
  public static Intent of(SpeakerConfig config) {
    Set<InetAddress> speakers =
        config.peers().stream()
            .map(peer -> peer.address().getAddress())
            .collect(Collectors.toUnmodifiableSet());
    return new Intent(config, null, speakers, List.of());
  }

  /** Whether the interface that has the bind address is meant where a service names none. */
  boolean needsBindLink() {
    return plan == null && Wanted.needsBindLink(config);
  }

  /** What the services name as their links; {@link ServicePlan#ANY_LINK} where one names none. */
  public SortedSet<String> named() {
    return plan == null ? Collections.emptySortedSet() : plan.links();
  }

  /** Those of the interfaces that are meant where a service names none. */
  public SortedSet<String> general(SortedSet<String> present) {
    SortedSet<String> general = new TreeSet<>();
    for (String name : present) {
      if (notGeneral.stream().noneMatch(pattern -> pattern.matcher(name).find())) {
        general.add(name);
      }
    }
    return general;
  }

  /**
   * Whom to ask on a link whether it works: the neighbours that the settings name, or else its
   * gateways. Never another speaker, nor a service IP: whoever is alone would ask the dead, or
   * itself, and be silent for good.
   *
   * @param gateways the default gateways of the link
   * @param ips the service IPs of the link
   */
  List<InetAddress> witnesses(List<InetAddress> gateways, SortedSet<ServiceIp> ips) {
    if (!config.witness().isEmpty()) {
      return strangers(config.witness(), ips);
    }
    List<InetAddress> strangers = strangers(gateways, ips);
    if (strangers.size() == gateways.size()) {
      return strangers;
    }
    // A speaker that is the gateway is that of IPv6, too, by a link-local address nobody told.
    return strangers.stream().filter(gateway -> !gateway.isLinkLocalAddress()).toList();
  }

  private List<InetAddress> strangers(List<InetAddress> asked, SortedSet<ServiceIp> ips) {
    return asked.stream()
        .filter(address -> !speakers.contains(address) && !ips.contains(new ServiceIp(address)))
        .toList();
  }

  /**
   * What is wanted of this node.
   *
   * @param general the interfaces that are meant where a service names none
   */
  Wanted wanted(SortedSet<String> general) {
    Plan planned = plan == null ? Wanted.plan(config) : plan;
    return Wanted.of(planned, config.node(), general);
  }
}
