package dev.starling.core.absence.primary.probe;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Event;
import dev.starling.core.LinkState;
import dev.starling.core.absence.primary.edge.PrimaryRequest.OnLink;
import dev.starling.core.absence.primary.protocol.Facts.Witness;
import dev.starling.core.announce.l2.LinkTable;
import dev.starling.core.health.linkcheck.LinkChecks;
import dev.starling.core.health.linkcheck.LinkEvidence;
import dev.starling.core.health.linkcheck.Reach;
import dev.starling.core.step.OwnLinks;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This host's links: the cards that its peers probe, and the witnesses that decide a tie. In a
 * <i>tie</i> each side of a split has half of the hosts, and only one whose <i>witnesses</i>,
 * usually the routers, answer may have the primary.
 *
 * <p>Suppose that n1 and n2 share two networks, and each loses its port on another one. They no
 * longer hear each other, and both still reach a witness. If one witness were enough, both would be
 * the primary. A host therefore wins a tie only if the witnesses of all its links answer ({@code
 * PrimaryHostProbesTest.aTieNeedsTheWitnessesOfAllLinks}).
 *
 * <p>The host also declares an address on each link ({@link #cards}), so that its peers take it for
 * dead only if it is silent on all of them.
 */
final class TieLinks {
  private final LinkTable table;
  private final LinkChecks checks;
  private final OwnLinks own;
  private final SortedMap<String, TieLink> links = new TreeMap<>();
  private Set<ServiceIp> serviceIps = Set.of();
  private @Nullable ServiceIp bind;
  private boolean starting = true;

  TieLinks(LinkTable table, LinkChecks checks, OwnLinks own) {
    this.own = own;
    this.table = table;
    this.checks = checks;
  }

  void plan(Event.PlanChanged changed) {
    bind = new ServiceIp(changed.linkPolicy().bind());
    serviceIps = new HashSet<>();
    changed.plan().services().forEach(service -> serviceIps.addAll(service.ips()));
  }

  void record(Event event) {
    switch (event) {
      case Event.LinkAddressed next ->
          links
              .computeIfAbsent(next.link(), name -> new TieLink(name, own))
              .configure(next, starting);
      case Event.LinkSeen(LinkState state) when links.containsKey(state.name()) -> {
        links.get(state.name()).present = state.present();
        links.get(state.name()).hasMac = state.mac() != null;
        links.values().removeIf(TieLink::isForgotten);
      }
      default -> {}
    }
  }

  /** The set of witnesses changes only with a quorum, so that the peers learn of it. */
  void review(boolean hasMajority, long nowNanos) {
    starting &= !hasMajority;
    for (TieLink link : links.values()) {
      LinkEvidence evidence = checks.evidence().get(link.name);
      if (hasMajority) {
        link.review(evidence != null && evidence.reach() == Reach.WITNESS, nowNanos);
      } else {
        link.keep();
      }
    }
    links.values().removeIf(TieLink::isForgotten);
  }

  /** Returns one address of each link that has the heartbeats, a service or a witness. */
  List<ProbedCard> cards() {
    List<ProbedCard> cards = new ArrayList<>();
    for (TieLink link : links.values()) {
      if (isBound(link) || link.isWitnessed() || table.isNamed(link.name)) {
        link.ips().stream()
            .filter(ip -> !serviceIps.contains(ip))
            .min(
                Comparator.comparing((ServiceIp ip) -> !ip.equals(bind))
                    .thenComparing(ServiceIp::isIpv6))
            .ifPresent(ip -> cards.add(new ProbedCard(ip, link.isWitnessed())));
      }
    }
    // A link that no service uses is not opened, so nothing else is known of it.
    if (bind != null && links.values().stream().noneMatch(this::isBound)) {
      cards.addFirst(new ProbedCard(bind, /* witnessed= */ false));
    }
    return cards.stream().limit(ProbedCard.COUNT_MAX).toList();
  }

  private boolean isBound(TieLink link) {
    return bind != null && link.ips().contains(bind);
  }

  /** Whether a probe of this address could be answered by another host than the peer. */
  boolean isAmbiguous(ServiceIp ip) {
    return serviceIps.contains(ip) || links.values().stream().anyMatch(it -> it.ips().contains(ip));
  }

  /** Returns the ways to a neighbour that need no route; none if a router lies between. */
  List<OnLink> waysTo(ServiceIp neighbour, Set<MacAddress> macs) {
    TieLink link = linkTo(neighbour);
    if (link == null) {
      return List.of();
    }
    return link.ips().stream()
        .filter(ip -> ip.isIpv6() == neighbour.isIpv6() && !serviceIps.contains(ip))
        .limit(1)
        .flatMap(from -> macs.stream().map(mac -> new OnLink(link.name, mac, from)))
        .toList();
  }

  /** Returns the link on whose segment the address is, or null if a router lies between. */
  @Nullable TieLink linkTo(ServiceIp ip) {
    return links.values().stream().filter(it -> it.isNeighbour(ip)).findFirst().orElse(null);
  }

  Stream<TieLink> witnessed() {
    return links.values().stream().filter(TieLink::isWitnessed);
  }

  /** Returns the state of the worst witness. */
  Witness witness(long nowNanos) {
    return witnessed()
        .map(link -> link.witness(nowNanos))
        .max(Comparator.naturalOrder())
        .orElse(table.usable() > 0 ? Witness.NONE : Witness.SILENT);
  }
}
