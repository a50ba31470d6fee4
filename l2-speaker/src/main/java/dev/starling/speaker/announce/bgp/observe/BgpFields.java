package dev.starling.speaker.announce.bgp.observe;

import dev.starling.core.announce.bgp.BgpStatus;
import dev.starling.core.pipeline.explain.MappedList;
import dev.starling.core.step.bgpplan.BgpPlan;
import dev.starling.core.step.bgpplan.PeerCandidate;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.core.step.bgpplan.Rejection;
import dev.starling.core.step.bgpplan.RoutedService;
import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.StaticBfdPeer;
import dev.starling.frr.state.FrrState;
import dev.starling.kube.write.frrk8s.rules.Delivery;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.status.node.RoutingStatus;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts a report to the field {@code bgp} of the status. */
public final class BgpFields {
  /** The state of a session that FRR has not reported. */
  static final String UNKNOWN = "Unknown";

  private final BgpReport report;
  private final Recipients recipients;

  private BgpFields(BgpReport report) {
    this.report = report;
    recipients = new Recipients(report);
  }

  /** Returns the field's value, or null if this node does not use BGP ({@link #isInUse}). */
  public static @Nullable RoutingStatus of(BgpReport report) {
    return isInUse(report) ? new BgpFields(report).all() : null;
  }

  /** Whether this node has a BGP or BFD peer, a routed service or a rejected BGP configuration. */
  public static boolean isInUse(BgpReport report) {
    BgpPlan plan = report.status().plan();
    Peering peering = plan.peering();
    return !(plan.services().isEmpty()
        && peering.peers().isEmpty()
        && peering.router().staticBfd().isEmpty()
        && peering.rejected().isEmpty());
  }

  private RoutingStatus all() {
    Peering peering = report.status().plan().peering();
    Router router = peering.router();
    boolean peered = !peering.peers().isEmpty();
    Delivery frrK8s = report.frrK8s();
    ServiceIp id = frrK8s == null ? router.id() : frrK8s.routerId();
    return new RoutingStatus(
        peered ? router.as() : null,
        peered && id != null ? id.text() : null,
        router.listenPort(),
        frrK8s == null ? "" : frrK8s.target().toString(),
        report.frr().converged(),
        report.frr().refused().stream().map(FrrState.Refusal::message).toList(),
        report.frr().daemons().stream().map(BgpFields::daemon).toList(),
        peering.peers().stream().map(peer -> peer(peer, router)).toList(),
        report.routing().serving(),
        router.staticBfd().stream().map(this::staticBfd).toList(),
        fastWithdrawal(),
        peering.rejected().size(),
        new MappedList<>(peering.rejected(), BgpFields::rejected),
        new MappedList<>(report.status().routes(), this::route),
        /* filtered= */ false,
        report.frr());
  }

  private static RoutingStatus.Daemon daemon(FrrState.DaemonState it) {
    return new RoutingStatus.Daemon(
        it.daemon().word(), it.connected(), it.version(), it.error(), it.restarts());
  }

  private RoutingStatus.Peer peer(PeerCandidate peer, Router router) {
    Neighbor neighbor = peer.neighbor();
    FrrState.SessionState session = report.frr().sessions().get(neighbor.address().text());
    if (session == null) {
      session = new FrrState.SessionState(UNKNOWN, 0, 0, 0, 0, "", Map.of(), Map.of());
    }
    return new RoutingStatus.Peer(
        neighbor.name(),
        neighbor.address().text(),
        peer.origin(),
        session.state(),
        session.isEstablished(),
        session.uptimeMillis(),
        session.prefixesSent(),
        session.drops(),
        session.lastError(),
        neighbor.bfd() == null ? null : bfd(neighbor.address()),
        PeerSettings.of(peer, router, report.frrK8s()));
  }

  private RoutingStatus.StaticBfd staticBfd(StaticBfdPeer peer) {
    return new RoutingStatus.StaticBfd(
        peer.address().text(),
        peer.source() == null ? null : peer.source().toString(),
        peer.multihop(),
        PeerSettings.describe(peer.profile()),
        bfd(peer.address()));
  }

  private RoutingStatus.Bfd bfd(PeerAddress address) {
    FrrState.BfdState session = report.frr().bfd().get(address.text());
    return session == null
        ? new RoutingStatus.Bfd("unknown", 0, "")
        : new RoutingStatus.Bfd(session.state(), session.uptimeMillis(), session.diagnostic());
  }

  private RoutingStatus.Route route(BgpStatus.Route route) {
    RoutedService service = route.service();
    return new RoutingStatus.Route(
        route.ip().text(),
        service.name(),
        route.isAnnounced(),
        recipients.isDelivered(route),
        route.withheld(),
        Reasons.explain(route.withheld()),
        onDemand(
            () ->
                service.advertisements().stream()
                    .map(each -> each.prefixOf(route.ip()).toString())
                    .distinct()),
        Recipients.isStatic(service),
        onDemand(() -> recipients.of(route).stream().map(Neighbor::name)));
  }

  /** Computes the items only when they are read, because a metrics scrape never reads them. */
  private static Collection<String> onDemand(Supplier<Stream<String>> items) {
    return new AbstractCollection<>() {
      @Override
      public Iterator<String> iterator() {
        return items.get().iterator();
      }

      @Override
      public int size() {
        return (int) items.get().count();
      }
    };
  }

  private RoutingStatus.FastWithdrawal fastWithdrawal() {
    String state =
        switch (report.status().fastWithdrawal()) {
          case OFF -> "off";
          case WAITING -> "waiting";
          case ACTIVE -> "active";
        };
    return new RoutingStatus.FastWithdrawal(
        state, report.status().waitingFor(), report.routing().med());
  }

  private static RoutingStatus.Rejected rejected(Rejection it) {
    return new RoutingStatus.Rejected(it.what(), it.reason(), it.detail(), it.fault());
  }
}
