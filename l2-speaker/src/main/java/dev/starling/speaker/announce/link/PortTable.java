package dev.starling.speaker.announce.link;

import dev.starling.arpndp.link.Link;
import dev.starling.arpndp.responder.AnnouncementSchedule;
import dev.starling.arpndp.responder.Deferral;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.Effect;
import dev.starling.core.announce.l2.LinkAddresses;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.wake.NextHops;
import dev.starling.speaker.hostprobe.ProbingCard;
import dev.starling.speaker.loop.LinkOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The ports by interface name, through which the event loop answers, announces and probes. A port
 * that is added later gets the IPs that are already published.
 */
public final class PortTable implements LinkOutput {
  private final SortedMap<String, Port> ports = new ConcurrentSkipListMap<>();
  private final NextHops neighbours = new NextHops();
  private final LongSupplier clock;
  private final LongSupplier leaseUntilNanos;
  private BiConsumer<Port, List<AnnouncementSchedule.Due<ServiceIp>>> announced = (_, _) -> {};
  private volatile SortedMap<String, SortedSet<ServiceIp>> answers = Collections.emptySortedMap();
  private Deferral deferral = Deferral.NONE;
  private Map<String, Map<ServiceIp, MacAddress>> proxies = Map.of();
  private Runnable proxiesChanged = () -> {};
  private volatile boolean silent;
  private boolean leaseLapsed;

  public PortTable(LongSupplier clock, LongSupplier leaseUntilNanos) {
    this.clock = clock;
    this.leaseUntilNanos = leaseUntilNanos;
  }

  public Collection<Port> all() {
    return Collections.unmodifiableCollection(ports.values());
  }

  /** Returns the service IPs of each link. */
  public Map<String, LinkAddresses> addresses() {
    Map<String, LinkAddresses> byLink = new TreeMap<>();
    ports.forEach((name, port) -> byLink.put(name, port.addresses()));
    return byLink;
  }

  @Nullable Port find(String name) {
    return ports.get(name);
  }

  /** Returns a link that is present, for the probes of hosts. Any thread may call it. */
  public Optional<ProbingCard> probingCard(String name) {
    Port port = ports.get(name);
    return Optional.ofNullable(port).map(Port::probingCard);
  }

  /** See {@link Link#frameAgeNanos}. */
  long frameAgeNanos(String name) {
    Port port = ports.get(name);
    Link open = port == null ? null : port.link();
    return open == null ? 0 : open.frameAgeNanos();
  }

  public synchronized void add(Port port) {
    ports.put(port.name(), port);
    port.defer(deferral);
    port.proxy(proxies.getOrDefault(port.name(), Map.of()));
    port.own(answers.getOrDefault(port.name(), Collections.emptySortedSet()));
    if (silent) {
      port.silence();
    }
  }

  synchronized void remove(Port port) {
    port.silence();
    ports.remove(port.name());
  }

  @Override
  public synchronized void publish(SortedMap<String, SortedSet<ServiceIp>> next) {
    answers = new TreeMap<>(next);
    for (Port port : ports.values()) {
      port.own(answers.getOrDefault(port.name(), Collections.emptySortedSet()));
    }
  }

  @Override
  public synchronized void proxy(Effect.PublishProxies next) {
    proxies = next.answers();
    ports.values().forEach(port -> port.proxy(proxies.getOrDefault(port.name(), Map.of())));
    proxiesChanged.run();
  }

  /**
   * Sets a listener that runs on the loop's thread after each {@link #proxy}. It must not block.
   */
  synchronized void onProxiesChanged(Runnable listener) {
    proxiesChanged = listener;
  }

  /** Stops all answers and announcements for good, also on ports that are added later. */
  public synchronized void silence() {
    silent = true;
    ports.values().forEach(Port::silence);
  }

  @Override
  public boolean announce(String link, List<AnnouncementSchedule.Due<ServiceIp>> items) {
    Port port = ports.get(link);
    if (port == null || !port.announce(items, this::checkLeaseToSend)) {
      return false;
    }
    announced.accept(port, items);
    return true;
  }

  /** Sets a listener that runs on the loop's thread after announcements. It must not block. */
  void onAnnounced(BiConsumer<Port, List<AnnouncementSchedule.Due<ServiceIp>>> listener) {
    announced = listener;
  }

  /** Whether this node may speak for an IP on a link now. Any thread may call it. */
  boolean answers(String link, ServiceIp ip) {
    Port port = ports.get(link);
    return port != null
        && port.addresses().ips().contains(ip)
        && answers.getOrDefault(link, Collections.emptySortedSet()).contains(ip)
        && !silent
        && hasLease();
  }

  @Override
  public void answerAfterLapse() {
    ports.values().forEach(Port::answerAfterLapse);
  }

  @Override
  public boolean pollUnleased() {
    boolean was = leaseLapsed;
    leaseLapsed = false;
    return was;
  }

  @Override
  public void askWitness(String link) {
    Port port = ports.get(link);
    if (port != null) {
      port.probeWitnesses();
    }
  }

  @Override
  public void ask(String link, List<ServiceIp> ips) {
    Port port = ports.get(link);
    if (port != null) {
      port.probeIps(ips, ports.values());
    }
  }

  @Override
  public void survey(Effect.Survey survey) {
    Port port = ports.get(survey.link());
    if (port != null) {
      port.survey(survey.ips());
    }
  }

  @Override
  public void probe(Effect.ProbeLink probe) {
    Port port = ports.get(probe.link());
    if (port != null) {
      port.probe(probe.target().address(), probe.mac());
    }
  }

  @Override
  public void probeNeighbours(String link) {
    Port port = ports.get(link);
    if (port != null) {
      port.responder().nextAskers(port::probe);
    }
  }

  /**
   * Returns what {@code action} gives for each usable link that has {@code neighbour} in a subnet.
   * It gets the link's name, and the neighbour's MAC address if the kernel knows that. Any thread
   * may call it.
   */
  public <T> List<T> onLinksOf(
      ServiceIp neighbour, BiFunction<String, @Nullable MacAddress, T> action) {
    return ports.values().stream()
        .filter(it -> it.linkAddresses().stream().anyMatch(own -> own.subnet().contains(neighbour)))
        .filter(port -> port.state().usable())
        .map(port -> action.apply(port.name(), macOf(port, neighbour)))
        .toList();
  }

  private @Nullable MacAddress macOf(Port port, ServiceIp neighbour) {
    synchronized (neighbours) {
      try {
        return neighbours.macOf(port.info().index(), neighbour);
      } catch (IOException _) {
        return null;
      }
    }
  }

  @Override
  public synchronized void defer(Effect.Defer defer) {
    Set<InetAddress> ips = defer.ips().stream().map(ServiceIp::address).collect(Collectors.toSet());
    deferral = new Deferral(ips, defer.macs(), defer.speakers());
    ports.values().forEach(port -> port.defer(deferral));
  }

  private boolean hasLease() {
    long until = leaseUntilNanos.getAsLong();
    return until == Long.MAX_VALUE || until - clock.getAsLong() > 0;
  }

  /** Returns whether a frame may go out, and records a missing lease for {@link #pollUnleased}. */
  private boolean checkLeaseToSend() {
    boolean valid = hasLease();
    leaseLapsed |= !valid;
    return valid && !silent;
  }
}
