package dev.starling.speaker.announce.link;

import dev.starling.arpndp.link.Link;
import dev.starling.arpndp.link.LinkEnd;
import dev.starling.arpndp.link.LinkInfo;
import dev.starling.arpndp.link.LinkListener;
import dev.starling.arpndp.link.SendResult;
import dev.starling.arpndp.responder.AnnouncementSchedule;
import dev.starling.arpndp.responder.Deferral;
import dev.starling.arpndp.responder.Responder;
import dev.starling.arpndp.responder.WitnessProbe;
import dev.starling.arpndp.wire.IpAddresses;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.LinkState;
import dev.starling.core.announce.l2.LinkAddresses;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.election.ServiceIp;
import dev.starling.election.Subnet;
import dev.starling.speaker.hostprobe.ProbingCard;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One interface of this node, and its capture. The port keeps the capture open while the interface
 * allows that. It reopens a failed capture after a pause of 0.1 s that doubles up to 5 s.
 *
 * <p>Only the link thread configures, opens and closes a port. Any thread may send frames, set the
 * IPs to answer for, and call the getters other than {@link #isSeen}.
 */
public final class Port {
  static final long RETRY_MIN_NANOS = 100_000_000;
  static final long RETRY_MAX_NANOS = 5_000_000_000L;

  private final String name;
  private final LinkOpener opener;
  private final LinkListener listener;
  private final Answers answers;
  final LostBindAddress lost = new LostBindAddress();
  private final LongAdder announced = new LongAdder();
  private final LongAdder pastDrops = new LongAdder();
  private long retryNanos;
  private long pauseNanos;
  private long openedNanos;
  private boolean seen;
  private boolean router;

  private volatile LinkAddresses addresses = LinkAddresses.NONE;
  private volatile LinkInfo info;
  private volatile List<InetAddress> witnesses = List.of();
  private volatile List<InetAddress> gateways = List.of();
  private volatile List<InetAddress> routers = List.of();
  private volatile @Nullable AnnouncementFrames announcementFrames;
  private volatile @Nullable ProbingCard probingCard;
  private volatile @Nullable Link link;
  private volatile String refusal = "";
  private volatile Deferral deferral = Deferral.NONE;
  private volatile Set<ServiceIp> proxied = Set.of();

  /**
   * Creates a port whose interface counts as absent until {@link #seen} is called.
   *
   * @param listener is called on the capture's thread when the capture ends
   */
  public Port(String name, LinkOpener opener, Responder responder, LinkListener listener) {
    this.name = name;
    this.opener = opener;
    this.listener = listener;
    answers = new Answers(responder);
    info = LinkInfo.absent(name);
  }

  public String name() {
    return name;
  }

  public LinkInfo info() {
    return info;
  }

  /** Whether the link watcher has reported the interface at least once. */
  boolean isSeen() {
    return seen;
  }

  LinkAddresses addresses() {
    return addresses;
  }

  public Responder responder() {
    return answers.responder();
  }

  public @Nullable Link link() {
    return link;
  }

  /** Returns how many announcement frames this port has sent. */
  public long announced() {
    return announced.sum();
  }

  /** Returns how many frames the kernel has dropped because the capture fell behind. */
  public long kernelDrops() {
    Link open = link;
    return pastDrops.sum() + (open == null ? 0 : open.stats().kernelDrops());
  }

  /** Returns why the last capture failed to open or ended; empty once a capture has opened. */
  public String refusal() {
    return refusal;
  }

  /** Returns why an interface that is up has no capture; empty if it has one, or is down. */
  public String obstacle() {
    LinkInfo now = info;
    return now.canBeOpened() ? refusal : now.up() ? now.obstacle() : "";
  }

  /**
   * Sets the link's service IPs, and its witnesses: the neighbours that it probes to test itself.
   * {@code targets} that are the link's own addresses are ignored.
   */
  public void configure(LinkAddresses next, List<InetAddress> targets) {
    List<InetAddress> others =
        targets.stream().filter(ip -> !info.addresses().contains(ip)).toList();
    if (next.equals(addresses) && others.equals(witnesses)) {
      return;
    }
    addresses = next;
    witnesses = others;
    answers.configure(next.ips(), others);
    prepareProbes();
    prepareAnnouncements();
    Link open = link;
    if (open != null) {
      opener.refilter(open, named());
    }
  }

  /** Sets the Router flag of the link's IPv6 neighbour advertisements. */
  void router(boolean forwards) {
    if (router != forwards) {
      router = forwards;
      answers.router(forwards);
      prepareAnnouncements();
    }
  }

  /** Takes the new state of the interface, and opens or closes the capture to match it. */
  public void seen(LinkInfo next, long nowNanos) {
    LinkInfo before = info;
    info = next;
    seen = true;
    prepareProbes();
    Link open = link;
    if (open != null && !(next.canBeOpened() && open.info().sameDevice(next))) {
      close();
    }
    Link kept = link;
    if (lost.update(before, next, router, nowNanos) && kept != null) {
      opener.refilter(kept, named());
    }
    MacAddress mac = next.mac();
    if (mac != null) {
      answers.mac(mac);
      if (!mac.equals(before.mac())) {
        prepareAnnouncements();
      }
    }
    if (!before.canBeOpened() || !before.sameDevice(next)) {
      retryNanos = nowNanos;
      pauseNanos = 0;
    }
    open(nowNanos);
  }

  /** Schedules the reopening of a capture that has ended, unless this port has closed it. */
  void ended(Link ended, LinkEnd end, String detail, long nowNanos) {
    if (!ended.equals(link)) {
      return;
    }
    link = null;
    pastDrops.add(ended.stats().kernelDrops());
    refusal = "the capture has ended: " + (detail.isEmpty() ? end.name() : detail);
    if (nowNanos - openedNanos > RETRY_MAX_NANOS) {
      pauseNanos = 0;
    }
    pause(nowNanos);
  }

  /** Opens the capture if there is none, the interface allows one, and the pause is over. */
  void open(long nowNanos) {
    if (link != null || !info.canBeOpened() || nowNanos - retryNanos < 0) {
      return;
    }
    switch (opener.open(info, named(), this::respond, listener)) {
      case LinkOpener.Opening.Opened(Link opened) -> {
        link = opened;
        openedNanos = nowNanos;
        refusal = "";
      }
      case LinkOpener.Opening.Refused(String why) -> {
        refusal = why;
        pause(nowNanos);
      }
    }
  }

  private int respond(byte[] frame, int length, byte[] out) {
    int reply = lost.respond(frame, length, out);
    return reply > 0 ? reply : responder().respond(frame, length, out);
  }

  private void pause(long nowNanos) {
    pauseNanos = Math.clamp(2 * pauseNanos, RETRY_MIN_NANOS, RETRY_MAX_NANOS);
    retryNanos = nowNanos + pauseNanos;
  }

  /** Closes the capture on a new thread, because closing a stuck capture takes two seconds. */
  public void close() {
    Link open = link;
    link = null;
    if (open != null) {
      pastDrops.add(open.stats().kernelDrops());
      Thread.ofPlatform().daemon().name("close-" + name).start(open::close);
    }
  }

  /** Returns the link's state for the core. */
  public LinkState state() {
    LinkInfo now = info;
    Link open = link;
    boolean usable = now.usable() && open != null && open.isAlive();
    MacAddress mac = now.mac();
    return new LinkState(
        name,
        now.present(),
        now.up(),
        now.carrier(),
        usable,
        mac == null ? null : mac.toString(),
        now.index(),
        !probeFrames(now, witnesses, now.addresses()).isEmpty(),
        now.carrierChanges(),
        addresses.general(),
        now.assigned().stream().map(Port::subnetOf).distinct().toList());
  }

  /*
   * Clamps the prefix length: an IPv4-mapped address counts as IPv4, but may have an IPv6 length.
   */
  private static Subnet subnetOf(LinkInfo.Assigned own) {
    ServiceIp ip = new ServiceIp(own.address());
    return new Subnet(ip, Math.clamp(own.prefixLength(), 0, ip.isIpv6() ? 128 : 32));
  }

  /** Replaces the IPs that this node owns on the link. */
  void own(SortedSet<ServiceIp> ips) {
    answers.own(ips);
  }

  /**
   * Replaces the IPs that this node answers for with another host's MAC address. It also answers
   * the recent requests for them, which their host has missed.
   */
  void proxy(Map<ServiceIp, MacAddress> hosts) {
    proxied = hosts.keySet();
    answers.proxy(hosts);
    Link open = link;
    if (open != null && !hosts.isEmpty()) {
      responder().answerRecent(open::send);
    }
  }

  void answerAfterLapse() {
    Link open = link;
    if (open != null && responder().pollEndedLapse()) {
      responder().answerRecent(open::send);
    }
  }

  Set<ServiceIp> proxied() {
    return proxied;
  }

  /** Stops all answers for good. */
  void silence() {
    answers.silence();
  }

  /**
   * Sends announcements in order while {@code maySend} is true. It skips an IP that the link is not
   * configured for.
   *
   * @return whether any frame went out
   */
  boolean announce(List<AnnouncementSchedule.Due<ServiceIp>> items, BooleanSupplier maySend) {
    Link open = link;
    AnnouncementFrames frames = announcementFrames;
    if (open == null || frames == null) {
      return false;
    }
    SortedSet<ServiceIp> wanted = addresses.ips();
    boolean any = false;
    for (AnnouncementSchedule.Due<ServiceIp> item : items) {
      if (!maySend.getAsBoolean()) {
        break;
      }
      if (!wanted.contains(item.key())) {
        continue;
      }
      for (byte[] frame : item.part().of(frames.of(item.key()))) {
        if (open.send(frame, frame.length) == SendResult.SENT) {
          announced.increment();
          any = true;
        }
      }
    }
    return any;
  }

  /** Sends one probe to each witness. */
  void probeWitnesses() {
    Link open = link;
    if (open != null) {
      probeFrames(info, witnesses, info.addresses())
          .forEach(frame -> open.send(frame, frame.length));
    }
  }

  /**
   * Sends one probe for each of {@code ips}, to find another host that answers for it.
   *
   * @param all the node's links, which lend a routable IPv6 source if this one has none
   */
  void probeIps(List<ServiceIp> ips, Collection<Port> all) {
    Link open = link;
    if (open != null) {
      responder().surveying(false);
      Map<Boolean, List<InetAddress>> byDeferral =
          ips.stream().map(ServiceIp::address).collect(Collectors.partitioningBy(deferral::has));
      LinkInfo now = info;
      List<InetAddress> own = new ArrayList<>(now.addresses());
      if (ips.stream().anyMatch(ServiceIp::isIpv6)) {
        Stream.concat(Stream.of(this), all.stream())
            .flatMap(port -> port.subnetAddresses().stream())
            .filter(it -> it.ip().isIpv6())
            .findFirst()
            .ifPresent(it -> own.add(it.ip().address()));
      }
      // For a deferred IP, a speaker ignores its peers' probes unless they lack a routable source.
      // Probe such an IP without one, so that a peer that also defers it still answers.
      byDeferral.forEach(
          (deferred, targets) ->
              probeFrames(now, targets, sources(now, deferred ? List.of() : own))
                  .forEach(frame -> open.send(frame, frame.length)));
    }
  }

  /**
   * Probes for other hosts that use IPs which this node owns. ARP probes come from 0.0.0.0, so they
   * change no ARP cache, and Linux's proxy ARP ignores them.
   */
  void survey(List<ServiceIp> ips) {
    Link open = link;
    if (open != null) {
      responder().surveying(true);
      LinkInfo now = info;
      probeFrames(now, ips.stream().map(ServiceIp::address).toList(), sources(now, List.of()))
          .forEach(frame -> open.send(frame, frame.length));
    }
  }

  /** Sends one probe, by broadcast if {@code to} is null. Any thread may call it. */
  void probe(InetAddress target, @Nullable MacAddress to) {
    Link open = link;
    ProbingCard card = probingCard;
    MacAddress mac = card == null ? null : card.mac();
    if (open != null && card != null && mac != null) {
      responder().expectReply(target);
      List<InetAddress> from = card.sources();
      (to == null
              ? WitnessProbe.frame(target, mac, from)
              : WitnessProbe.unicastFrame(target, to, mac, from))
          .ifPresent(frame -> open.send(frame, frame.length));
    }
  }

  /** Returns null while the interface is absent. */
  @Nullable ProbingCard probingCard() {
    return probingCard;
  }

  /* No service IP is a source: the neighbour would send such an IP's traffic to this node. */
  private void prepareProbes() {
    LinkInfo now = info;
    SortedSet<ServiceIp> serviceIps = addresses.ips();
    List<InetAddress> own =
        now.addresses().stream().filter(ip -> !serviceIps.contains(new ServiceIp(ip))).toList();
    probingCard = now.present() ? new ProbingCard(now.index(), now.mac(), sources(now, own)) : null;
  }

  void send(byte[] frame) {
    Link open = link;
    if (open != null) {
      open.send(frame, frame.length);
    }
  }

  List<InetAddress> routers() {
    return routers;
  }

  boolean isGateway(InetAddress router) {
    return gateways.contains(router);
  }

  void routers(List<InetAddress> next, List<InetAddress> defaultGateways) {
    gateways = defaultGateways;
    routers = next;
  }

  void defer(Deferral next) {
    deferral = next;
    responder().defer(next);
  }

  /** Returns the link's own addresses, for the link checks. */
  List<LinkAddress> linkAddresses() {
    return info.assigned().stream()
        .map(own -> new LinkAddress(new ServiceIp(own.address()), subnetOf(own)))
        .toList();
  }

  /** Returns the link's own addresses, except link-local ones, host routes and service IPs. */
  List<LinkAddress> subnetAddresses() {
    return linkAddresses().stream()
        .filter(
            own -> !own.isLinkLocal() && !own.isHostRoute() && !addresses.ips().contains(own.ip()))
        .toList();
  }

  /** Sends one probe for {@code peer}, from one of these addresses of the card. */
  void seek(InetAddress peer, List<InetAddress> from) {
    Link open = link;
    if (open != null) {
      probeFrames(info, List.of(peer), from).forEach(frame -> open.send(frame, frame.length));
    }
  }

  /*
   * Returns the possible sources of a probe: the given addresses, and the link-local address
   * derived from the card's MAC. Replies to the latter arrive even if it is not assigned.
   */
  private static List<InetAddress> sources(LinkInfo now, List<InetAddress> own) {
    List<InetAddress> sources = new ArrayList<>(own);
    MacAddress mac = now.mac();
    if (mac != null) {
      sources.add(IpAddresses.linkLocal(mac));
    }
    return sources;
  }

  private static List<byte[]> probeFrames(
      LinkInfo now, List<InetAddress> targets, List<InetAddress> sources) {
    MacAddress mac = now.mac();
    List<byte[]> frames = new ArrayList<>();
    if (mac != null) {
      for (InetAddress ip : targets) {
        WitnessProbe.frame(ip, mac, sources).ifPresent(frames::add);
      }
    }
    return frames;
  }

  private void prepareAnnouncements() {
    MacAddress mac = info.mac();
    announcementFrames =
        mac == null ? null : new AnnouncementFrames(mac, addresses.ownable(), router);
  }

  private List<InetAddress> named() {
    List<InetAddress> named = new ArrayList<>(witnesses);
    named.addAll(lost.answered());
    addresses.ips().forEach(ip -> named.add(ip.address()));
    return named;
  }

  @Override
  public String toString() {
    return name + " " + Objects.toString(info.mac()) + " " + refusal;
  }
}
