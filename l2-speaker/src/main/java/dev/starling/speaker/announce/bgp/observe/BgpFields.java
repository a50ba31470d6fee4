package dev.starling.speaker.announce.bgp.observe;

import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.StaticBfdPeer;
import dev.starling.frr.state.FrrState;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.core.bgp.BgpStatus;
import dev.starling.speaker.core.bgp.plan.BgpPlan;
import dev.starling.speaker.core.bgp.plan.PeerCandidate;
import dev.starling.speaker.core.bgp.plan.Peering;
import dev.starling.speaker.core.bgp.plan.Rejection;
import dev.starling.speaker.core.bgp.plan.RoutedService;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts a report to the field {@code bgp} of the status. */
public final class BgpFields {
  /** The state of a session that FRR has not reported. */
  static final String UNKNOWN = "Unknown";

  /** A faulty template can produce thousands of objects. */
  private static final int REJECTED_MAX = 256;

  private final BgpReport report;
  private final Recipients recipients;

  private BgpFields(BgpReport report) {
    this.report = report;
    recipients = new Recipients(report);
  }

  /** Returns texts, numbers, flags, iterables and maps. */
  public static Map<String, @Nullable Object> of(BgpReport report) {
    return new BgpFields(report).all();
  }

  /** Whether this node has a peer, a routed service or a rejected object. */
  public static boolean isInUse(BgpReport report) {
    BgpPlan plan = report.status().plan();
    Peering peering = plan.peering();
    return !(plan.services().isEmpty()
        && peering.peers().isEmpty()
        && peering.router().staticBfd().isEmpty()
        && peering.rejected().isEmpty());
  }

  private Map<String, @Nullable Object> all() {
    Peering peering = report.status().plan().peering();
    Router router = peering.router();
    boolean peered = !peering.peers().isEmpty();
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("localAs", peered ? router.as() : null);
    fields.put("routerId", peered ? router.id().text() : null);
    fields.put("listenPort", router.listenPort());
    fields.put("converged", report.frr().converged());
    fields.put("refused", report.frr().refused());
    fields.put("daemons", lazily(report.frr().daemons(), BgpFields::daemon));
    fields.put("peers", lazily(peering.peers(), peer -> peer(peer, router)));
    fields.put("serving", report.routing().serving());
    fields.put("staticBfd", lazily(router.staticBfd(), this::staticBfd));
    fields.put("fastWithdrawal", fastWithdrawal());
    List<Rejection> rejected = peering.rejected();
    fields.put("rejectedCount", rejected.size());
    fields.put(
        "rejected", rejected.stream().limit(REJECTED_MAX).map(BgpFields::rejection).toList());
    fields.put("routes", lazily(report.status().routes(), this::route));
    return fields;
  }

  /** Converts one element at a time, so that thousands of routes need no memory. */
  private static <T> Iterable<Object> lazily(List<T> items, Function<T, Object> convert) {
    return () -> items.stream().map(convert).iterator();
  }

  private static Object daemon(FrrState.DaemonState daemon) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", daemon.daemon().word());
    fields.put("connected", daemon.connected());
    fields.put("version", daemon.version());
    fields.put("error", daemon.error());
    fields.put("restarts", daemon.restarts());
    return fields;
  }

  private Object peer(PeerCandidate peer, Router router) {
    Neighbor neighbor = peer.neighbor();
    FrrState.SessionState session = report.frr().sessions().get(neighbor.address().text());
    if (session == null) {
      session = new FrrState.SessionState(UNKNOWN, 0, 0, 0, 0, "", Map.of(), Map.of());
    }
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("name", neighbor.name());
    fields.put("address", neighbor.address().text());
    fields.put("origin", peer.origin());
    fields.put("state", session.state());
    fields.put("established", session.isEstablished());
    fields.put("uptimeMillis", session.uptimeMillis());
    fields.put("prefixesSent", session.prefixesSent());
    fields.put("drops", session.drops());
    fields.put("lastError", session.lastError());
    fields.put("bfd", neighbor.bfd() == null ? null : bfd(neighbor.address()));
    fields.put("settings", PeerSettings.of(peer, router));
    return fields;
  }

  private Object staticBfd(StaticBfdPeer peer) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("address", peer.address().text());
    fields.put("source", peer.source());
    fields.put("multihop", peer.multihop());
    fields.put("profile", PeerSettings.describe(peer.profile()));
    fields.putAll(bfd(peer.address()));
    return fields;
  }

  private Map<String, Object> bfd(PeerAddress address) {
    FrrState.BfdState session = report.frr().bfd().get(address.text());
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("state", session == null ? "unknown" : session.state());
    fields.put("uptimeMillis", session == null ? 0 : session.uptimeMillis());
    fields.put("diagnostic", session == null ? "" : session.diagnostic());
    return fields;
  }

  private Object route(BgpStatus.Route route) {
    RoutedService service = route.service();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("ip", route.ip().text());
    fields.put("service", service.name());
    fields.put("announced", route.isAnnounced());
    fields.put("delivered", recipients.isDelivered(route));
    fields.put("reason", route.withheld());
    fields.put("why", Reasons.explain(route.withheld()));
    fields.put(
        "prefixes",
        service.advertisements().stream()
            .map(each -> each.prefixOf(route.ip()).toString())
            .distinct()
            .toList());
    fields.put("static", Recipients.isStatic(service));
    fields.put("peers", recipients.of(route).stream().map(Neighbor::name).toList());
    return fields;
  }

  private Object fastWithdrawal() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put(
        "state",
        switch (report.status().fastWithdrawal()) {
          case OFF -> "off";
          case WAITING -> "waiting";
          case ACTIVE -> "active";
        });
    fields.put("waitingFor", report.status().waitingFor());
    fields.put("med", report.routing().med());
    return fields;
  }

  private static Object rejection(Rejection rejection) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("object", rejection.what());
    fields.put("reason", rejection.reason());
    fields.put("detail", rejection.detail());
    fields.put("fault", rejection.fault());
    return fields;
  }
}
