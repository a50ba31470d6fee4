package dev.starling.frr.commands;

import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.frr.model.Export;
import dev.starling.frr.model.Neighbor;
import dev.starling.frr.model.PeerAddress;
import dev.starling.frr.model.RemoteAs;
import dev.starling.frr.model.Router;
import dev.starling.frr.model.Routing;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The configuration of bgpd. */
public final class BgpDiffer implements Differ {
  private static final List<String> INSTANCE =
      List.of(
          // BIRD would keep the routes of a dead node for 120 s.
          "bgp graceful-restart-disable",
          // A peer with graceful restart would drop the routes when the new session opens.
          "bgp graceful-restart preserve-fw-state",
          // Such a peer might keep the routes after a deliberate close.
          "no bgp graceful-restart notification",
          "no bgp default ipv4-unicast",
          // With zebra, nothing would be announced.
          "no bgp network import-check",
          // FRR 8.4 would not send a new MED.
          "no bgp suppress-duplicates",
          // Updates would wait for this timer, as for the delay timer of the route maps.
          "coalesce-time 0");

  /** What bgpd has of one neighbor. */
  private static final class Session {
    final List<String> commands;
    final String[] timers = {"", ""};
    boolean bfd;
    boolean enabled;
    boolean resetDue;

    Session(List<String> commands) {
      this.commands = commands;
    }

    void setEnabled(boolean value) {
      enabled = value;
      resetDue = false;
    }
  }

  private final RouteClasses classes = new RouteClasses();
  private final Map<PeerAddress, Session> sessions = new LinkedHashMap<>();
  private final SortedMap<Subnet, RouteClass> networks = new TreeMap<>();
  private final int restartSeconds;
  private boolean prepared;

  /** The AS of the instance; 0 while there is none. */
  private long as;

  private @Nullable ServiceIp id;
  private long med;
  private @Nullable Routing last;

  /** In the order of urgency. Sessions open last, so that their first update is complete. */
  private final List<Function<Routing, List<Step>>> phases =
      List.of(
          this::setMed,
          this::withdraw,
          this::removeNeighbors,
          this::replaceInstance,
          this::setId,
          desired -> classes.create(desired.router().neighbors()),
          desired -> classes.addEntries(desired.router().neighbors(), sessions::containsKey),
          this::announce,
          this::addNeighbors,
          this::adjustNeighbors,
          this::collect);

  /**
   * Makes a differ for an empty bgpd.
   *
   * @param restartSeconds how long a peer with graceful restart keeps the routes; 0 for FRR's
   *     default. It is fixed, because FRR 10 resets the sessions for a change
   */
  public BgpDiffer(int restartSeconds) {
    this.restartSeconds = restartSeconds;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // The routes are the same object until they change.
  public List<Step> next(Routing desired, Predicate<Step> allowed) {
    if (last == null || last.routes() != desired.routes()) {
      classes.want(desired.routes());
    }
    classes.setNextHops(desired.nextHops());
    last = desired;
    if (as == 0) {
      return start(desired.router()).stream().filter(allowed).toList();
    }
    for (Function<Routing, List<Step>> phase : phases) {
      List<Step> steps = phase.apply(desired).stream().filter(allowed).toList();
      if (!steps.isEmpty()) {
        return steps;
      }
    }
    return List.of();
  }

  @Override
  public List<String> omissions() {
    return classes.omissions();
  }

  /** Has the next steps close the session and open it again. */
  public void reset(PeerAddress neighbor) {
    Session session = sessions.get(neighbor);
    if (session != null) {
      session.resetDue = true;
    }
  }

  private List<Step> start(Router router) {
    if (router.neighbors().isEmpty()) {
      return List.of();
    }
    if (!prepared) {
      List<String> commands =
          List.of(
              "bgp route-map delay-timer 0", "route-map " + NeighborCommands.DENY_ALL + " deny 1");
      return List.of(new Step(List.of(), commands, List.of(), () -> prepared = true));
    }
    long chosen = instanceAs(router);
    String instance = "router bgp " + chosen;
    List<String> commands = new ArrayList<>(INSTANCE);
    if (restartSeconds > 0) {
      commands.add("bgp graceful-restart restart-time " + restartSeconds);
    }
    return List.of(
        new Step(List.of(instance), commands, List.of("no " + instance), () -> as = chosen));
  }

  /** FRR 8.4 has iBGP only in the AS of the instance, so an iBGP peer decides it. */
  private static long instanceAs(Router router) {
    List<Long> internal =
        router.neighbors().stream()
            .filter(each -> each.remoteAs().isInternalTo(each.localAs()))
            .map(Neighbor::localAs)
            .toList();
    return internal.isEmpty() || internal.contains(router.as()) ? router.as() : internal.getFirst();
  }

  /** A new instance resets every session, so the old one stays while it can serve all peers. */
  private List<Step> replaceInstance(Routing desired) {
    Router router = desired.router();
    boolean serves =
        !sessions.isEmpty() && router.neighbors().stream().allMatch(this::fitsInstance);
    if (serves || (instanceAs(router) == as && !router.neighbors().isEmpty())) {
      return List.of();
    }
    return List.of(Step.of(List.of(), "no router bgp " + as, this::forgetInstance));
  }

  private boolean fitsInstance(Neighbor neighbor) {
    return neighbor.localAs() == as
        || sessions.containsKey(neighbor.address())
        || (neighbor.remoteAs() instanceof RemoteAs.Fixed(long remote)
            && remote != as
            && remote != neighbor.localAs());
  }

  private void forgetInstance() {
    as = 0;
    id = null;
    med = 0;
    sessions.clear();
    networks.values().forEach(each -> each.prefixes--);
    networks.clear();
  }

  private List<Step> setId(Routing desired) {
    ServiceIp wanted = desired.router().id();
    return wanted.equals(id)
        ? List.of()
        : List.of(Step.of(instance(), "bgp router-id " + wanted.text(), () -> id = wanted));
  }

  private List<Step> setMed(Routing desired) {
    long wanted = desired.med();
    if (wanted == med) {
      return List.of();
    }
    String command =
        wanted == 0 ? "no bgp max-med administrative" : "bgp max-med administrative " + wanted;
    return List.of(Step.of(instance(), command, () -> med = wanted));
  }

  private List<Step> withdraw(Routing desired) {
    List<Step> steps = new ArrayList<>();
    for (Subnet prefix : networks.keySet()) {
      Set<Export> exports = desired.routes().get(prefix);
      if (exports == null || !classes.isWanted(exports)) {
        steps.add(Step.of(family(prefix), "no network " + prefix, () -> move(prefix, null)));
      }
    }
    return steps;
  }

  private List<Step> announce(Routing desired) {
    List<Step> steps = new ArrayList<>();
    if (med != desired.med()) {
      // bgpd has refused the MED, and a route without one would attract all traffic.
      return steps;
    }
    desired
        .routes()
        .forEach(
            (prefix, exports) -> {
              RouteClass target = classes.ready(exports, sessions.keySet());
              if (target != null
                  && !target.equals(networks.get(prefix))
                  && classes.isWanted(exports)) {
                String command = "network " + prefix + " route-map " + target.map();
                steps.add(Step.of(family(prefix), command, () -> move(prefix, target)));
              }
            });
    return steps;
  }

  private void move(Subnet prefix, @Nullable RouteClass target) {
    RouteClass before = target == null ? networks.remove(prefix) : networks.put(prefix, target);
    if (before != null) {
      before.prefixes--;
    }
    if (target != null) {
      target.prefixes++;
    }
  }

  /** Also removes a changed neighbor: FRR would reset its session for each command. */
  private List<Step> removeNeighbors(Routing desired) {
    Map<PeerAddress, Session> obsolete = new LinkedHashMap<>(sessions);
    for (Neighbor neighbor : desired.router().neighbors()) {
      Session session = sessions.get(neighbor.address());
      if (session != null && session.commands.equals(NeighborCommands.session(neighbor, as))) {
        obsolete.remove(neighbor.address());
      }
    }
    return obsolete.keySet().stream()
        .map(
            each -> Step.of(instance(), NeighborCommands.remove(each), () -> sessions.remove(each)))
        .toList();
  }

  private List<Step> addNeighbors(Routing desired) {
    List<Step> steps = new ArrayList<>();
    for (Neighbor neighbor : desired.router().neighbors()) {
      PeerAddress address = neighbor.address();
      if (!sessions.containsKey(address)) {
        List<String> commands = NeighborCommands.session(neighbor, as);
        List<String> undo = List.of(instance().getFirst(), NeighborCommands.remove(address));
        steps.add(
            new Step(
                instance(), commands, undo, () -> sessions.put(address, new Session(commands))));
      }
    }
    return steps;
  }

  private List<Step> adjustNeighbors(Routing desired) {
    List<Step> steps = new ArrayList<>();
    for (Neighbor neighbor : desired.router().neighbors()) {
      Session session = sessions.get(neighbor.address());
      if (session != null) {
        adjust(neighbor, session, steps);
      }
    }
    return steps;
  }

  private void adjust(Neighbor neighbor, Session session, List<Step> steps) {
    String start = NeighborCommands.start(neighbor.address());
    List<String> timers = NeighborCommands.timers(neighbor);
    for (int i = 0; i < timers.size(); i++) {
      int index = i;
      String command = timers.get(index);
      if (!command.equals(session.timers[index])) {
        steps.add(Step.of(instance(), command, () -> session.timers[index] = command));
      }
    }
    boolean bfd = NeighborCommands.asksForBfd(neighbor);
    if (bfd != session.bfd) {
      String command =
          bfd
              ? start + "bfd profile " + BfdDiffer.profileName(neighbor.address())
              : "no " + start + "bfd";
      steps.add(Step.of(instance(), command, () -> session.bfd = bfd));
    }
    // Not "clear bgp NAME", which takes an interface named like "external" for a keyword.
    if (!session.enabled) {
      steps.add(Step.of(instance(), "no " + start + "shutdown", () -> session.setEnabled(true)));
    } else if (session.resetDue) {
      steps.add(Step.of(instance(), start + "shutdown", () -> session.setEnabled(false)));
    }
  }

  private List<Step> collect(Routing desired) {
    Set<PeerAddress> kept = new HashSet<>(sessions.keySet());
    desired.router().neighbors().forEach(neighbor -> kept.add(neighbor.address()));
    return classes.collect(kept);
  }

  private List<String> instance() {
    return List.of("router bgp " + as);
  }

  private List<String> family(Subnet prefix) {
    return List.of("router bgp " + as, NeighborCommands.family(prefix.first().isIpv6()));
  }
}
