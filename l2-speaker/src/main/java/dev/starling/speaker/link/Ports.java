package dev.starling.speaker.link;

import static java.util.Comparator.comparing;

import dev.starling.arpndp.link.Link;
import dev.starling.arpndp.link.LinkEnd;
import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.link.LinkWatcher;
import dev.starling.arpndp.responder.Responder;
import dev.starling.election.ServiceIp;
import dev.starling.speaker.core.Event;
import dev.starling.speaker.core.LinkState;
import dev.starling.speaker.core.ServicePlan;
import dev.starling.speaker.core.Silence;
import dev.starling.speaker.kube.plan.Unplanned;
import dev.starling.speaker.loop.EventQueue;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the ports in line with the plan and the kernel, and posts each change to the core. Not
 * thread-safe: {@link LinkWorker} calls it, and calls {@link #tick} four times a second.
 */
public final class Ports {
  private static final long ROUTES_NANOS = 5_000_000_000L;
  private static final long INTERFACES_NANOS = 1_000_000_000L;

  private static final Logger LOG = LoggerFactory.getLogger(Ports.class);

  private final PortTable table;
  private final EventQueue queue;
  private final Host outside;
  private final LongSupplier permitUntilNanos;
  private final Executor thread;
  private final SortedMap<String, LinkState> told = new TreeMap<>();
  private final SortedMap<String, String> refusals = new TreeMap<>();
  private SortedMap<String, List<InetAddress>> gateways = new TreeMap<>();
  private final SortedMap<String, List<InetAddress>> lastGateways = new TreeMap<>();
  private final Barred barred = new Barred();
  private final SolicitedAddresses solicited;
  private @Nullable Intent intent;
  private @Nullable Wanted wanted;
  private SortedSet<String> general = new TreeSet<>();
  private boolean tooMany;
  private long routesNanos;
  private long interfacesNanos;
  private boolean fresh = true;

  /** Whether gateways or own addresses may be others than some port was configured with. */
  private boolean neighboursChanged;

  /**
   * The world of the ports.
   *
   * @param clock the time, as for the permit
   * @param opener opens links
   * @param groups joins multicast groups, on a thread of its own
   * @param routes reads the default gateways of each interface
   * @param bindLinks finds the interface that has an address
   * @param interfaces the names of all interfaces that could be links
   * @param likeliestFirst puts those first that are likely to have service IPs on their segment
   */
  public record Host(
      LongSupplier clock,
      LinkOpener opener,
      GroupKeeper groups,
      Gateways.Source routes,
      BindLinks bindLinks,
      Supplier<SortedSet<String>> interfaces,
      Function<SortedSet<String>, List<String>> likeliestFirst) {}

  /** Joins the multicast groups that a link needs. */
  public interface GroupKeeper {
    /**
     * The link is to hear solicitations for these from now on.
     *
     * @param anew whether switches may have forgotten it: join once more
     */
    void keep(LinkInfo link, SortedSet<ServiceIp> ips, boolean anew);
  }

  /** Finds the interface that has an address. */
  public interface BindLinks {
    /** Its name, or null if there is none. */
    @Nullable String of(InetAddress address);
  }

  /**
   * No ports yet.
   *
   * @param thread hands over to the thread that all else is called on
   */
  public Ports(
      PortTable table,
      EventQueue queue,
      Host outside,
      LongSupplier permitUntilNanos,
      Executor thread) {
    this.table = table;
    this.queue = queue;
    this.outside = outside;
    this.permitUntilNanos = permitUntilNanos;
    this.thread = thread;
    solicited = new SolicitedAddresses(outside.clock);
  }

  /** The interfaces to watch. */
  SortedSet<String> names() {
    SortedSet<String> names = new TreeSet<>();
    table.all().forEach(port -> names.add(port.name()));
    return names;
  }

  /** Takes up what is to be done, and hands its plan to the core. */
  public void configure(Intent next) {
    intent = next;
    neighboursChanged = true;
    look(next);
    apply(next);
  }

  /** Finds the interfaces that the intent does not name; true if they are others than before. */
  private boolean look(Intent current) {
    interfacesNanos = outside.clock.getAsLong();
    SortedSet<String> found = general(current);
    boolean changed = !found.equals(general);
    general = found;
    neighboursChanged |= changed;
    return changed;
  }

  /**
   * Where each service names its own interfaces, none but these are of interest: the others are to
   * know beforehand that one of them would do for a service that names none.
   */
  private SortedSet<String> general(Intent current) {
    if (current.needsBindLink()) {
      String found = outside.bindLinks.of(current.config().bind());
      return found == null ? general : new TreeSet<>(List.of(found));
    }
    SortedSet<String> named = current.named();
    return named.contains(ServicePlan.ANY_LINK)
        ? limited(current, current.general(outside.interfaces.get()), named.size())
        : current.general(named);
  }

  /** As many of them as can be watched beside those that services name. */
  private SortedSet<String> limited(Intent current, SortedSet<String> found, int named) {
    int most = LinkWatcher.LIMIT - named;
    boolean more = found.size() > most;
    if (more && !tooMany) {
      LOG.warn(
          "{} interfaces are too many, {} are used: first that of the bind address, then those with"
              + " an IP address, then those with a carrier",
          found.size(),
          most);
    }
    tooMany = more;
    if (!more) {
      return found;
    }
    List<String> links = new ArrayList<>(outside.likeliestFirst.apply(found));
    String bound = outside.bindLinks.of(current.config().bind());
    if (bound != null && links.remove(bound)) {
      links.addFirst(bound);
    }
    return new TreeSet<>(links.subList(0, most));
  }

  private void apply(Intent current) {
    if (current.needsBindLink() && general.isEmpty()) {
      return;
    }
    readRoutes(outside.clock.getAsLong());
    Wanted next = current.wanted(general);
    wanted = next;
    List<Port> unwanted =
        table.all().stream().filter(port -> !next.links().containsKey(port.name())).toList();
    unwanted.forEach(this::drop);
    lookForBarred();
    next.links().forEach((name, wish) -> wish(name, barred.left(name, wish)));
    barred.tell(next.links().keySet());
    queue.post(new Event.Configured(next.plan(), current.plan() == null));
    // Only now that no service names them: the core would take it for a failure.
    unwanted.forEach(this::postDropped);
  }

  private void configure(Port port) {
    Wanted current = wanted;
    LinkWish wish = current == null ? null : current.links().get(port.name());
    LinkWish next = wish == null ? port.wish() : barred.left(port.name(), wish);
    port.configure(next, witnesses(port.name(), next));
  }

  /** Who wrote the services into a file knows the network; whoever may make a Service need not. */
  private void lookForBarred() {
    List<InetAddress> routers = new ArrayList<>();
    List<InetAddress> own = new ArrayList<>();
    Intent current = intent;
    if (current == null || current.plan() == null) {
      barred.answered(routers, own);
      return;
    }
    for (Port port : table.all()) {
      routers.addAll(routers(port.name()));
      // On a dummy link a service proxy keeps the service IPs themselves: kube-dummy-if.
      if (!port.info().noArp()) {
        own.addAll(port.info().addresses());
      }
    }
    gateways.values().forEach(routers::addAll);
    barred.answered(routers, own);
  }

  /** What is not announced on a link, since somebody else answers for it. Of any thread. */
  List<Unplanned> barred() {
    return barred.told();
  }

  /** Why not, by the IP as text. Of any thread. */
  public SortedMap<String, Silence> silences() {
    return barred.silences();
  }

  private void wish(String name, LinkWish wish) {
    Port port = table.find(name);
    if (port == null) {
      port = create(name);
      port.configure(wish, witnesses(name, wish));
      table.add(port);
      return;
    }
    port.configure(wish, witnesses(name, wish));
    outside.groups.keep(port.info(), solicited.of(port), false);
    postState(port);
  }

  private Port create(String name) {
    Responder responder =
        new Responder(
            outside.clock, permitUntilNanos, new LinkRadar(name, queue), Responder.answerLimit());
    return new Port(name, outside.opener, responder, this::linkEnded);
  }

  private void drop(Port port) {
    table.remove(port);
    refusals.remove(port.name());
    solicited.forget(port.name());
    port.close();
    outside.groups.keep(LinkInfo.absent(port.name()), new TreeSet<>(), false);
  }

  private void postDropped(Port port) {
    if (told.remove(port.name()) != null) {
      queue.post(
          new Event.LinkSeen(
              new LinkState(
                  port.name(),
                  false,
                  false,
                  false,
                  false,
                  null,
                  0,
                  false,
                  0,
                  port.wish().general(),
                  List.of())));
    }
  }

  /** An interface is as {@code info} says. */
  public void seen(LinkInfo info) {
    Port port = table.find(info.name());
    if (port == null) {
      return;
    }
    long now = outside.clock.getAsLong();
    boolean was = port.info().usable() && port.info().carrierChanges() == info.carrierChanges();
    boolean back = !was && info.usable() && told.containsKey(info.name());
    if (!info.addresses().equals(port.info().addresses())) {
      routesNanos = now - ROUTES_NANOS;
    }
    readRoutes(now);
    port.seen(info, now);
    neighboursChanged = true;
    lookForBarred();
    configure(port);
    outside.groups.keep(info, solicited.of(port), back);
    if (told.isEmpty()) {
      // Failures first, and nothing before all were seen: a start must not take an IP for one card
      // that works, while the one with its subnet is down.
      table.all().stream()
          .sorted(comparing(each -> each.state().usable()))
          .forEach(this::postState);
    } else {
      postState(port);
    }
  }

  private void linkEnded(Link link, LinkEnd end, String detail) {
    thread.execute(
        () -> {
          Port port = table.find(link.info().name());
          if (port != null) {
            port.ended(link, end, detail, outside.clock.getAsLong());
            postState(port);
          }
        });
  }

  /** Opens what is to be opened again, and looks for new gateways and interfaces. */
  void tick() {
    long now = outside.clock.getAsLong();
    Intent current = intent;
    if (current == null) {
      return;
    }
    if (now - interfacesNanos >= INTERFACES_NANOS && look(current)) {
      apply(current);
    }
    if (wanted != null) {
      readRoutes(now);
      if (neighboursChanged) {
        lookForBarred();
        table.all().forEach(this::configure);
        barred.tell(names());
        neighboursChanged = false;
      }
      for (Port port : table.all()) {
        port.open(now);
        postState(port);
      }
    }
  }

  private void postState(Port port) {
    logObstacle(port);
    LinkState state = port.state();
    // Nothing is known of it until the watcher has looked.
    boolean unseen = !told.containsKey(port.name()) && !state.present() && !port.isSeen();
    boolean early = told.isEmpty() && !table.all().stream().allMatch(Port::isSeen);
    if (!unseen && !early && !state.equals(told.put(port.name(), state))) {
      queue.post(new Event.LinkSeen(state));
    }
  }

  /** For people; the core hears of the link alone. */
  private void logObstacle(Port port) {
    String refusal = port.obstacle();
    String before = refusals.getOrDefault(port.name(), "");
    refusals.put(port.name(), refusal);
    if (before.isEmpty() && !refusal.isEmpty()) {
      String again = port.info().canBeOpened() ? ", trying on" : "";
      LOG.warn("{} is not captured{}: {}", port.name(), again, refusal);
    } else if (!before.isEmpty() && refusal.isEmpty() && port.link() != null) {
      LOG.info("{} is captured", port.name());
    }
  }

  private void readRoutes(long now) {
    if (fresh || now - routesNanos >= ROUTES_NANOS) {
      fresh = false;
      routesNanos = now;
      gateways = outside.routes.read();
      neighboursChanged = true;
    }
  }

  private List<InetAddress> witnesses(String link, LinkWish wish) {
    Intent current = intent;
    return current == null ? List.of() : current.witnesses(routers(link), wish.ips());
  }

  private List<InetAddress> routers(String link) {
    // A route that goes with its carrier does not make the link one that never had a gateway.
    List<InetAddress> now = gateways.getOrDefault(link, List.of());
    if (!now.isEmpty()) {
      lastGateways.put(link, now);
    }
    return lastGateways.getOrDefault(link, List.of());
  }
}
