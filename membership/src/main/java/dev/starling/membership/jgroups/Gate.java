package dev.starling.membership.jgroups;

import dev.starling.membership.DropReason;
import dev.starling.membership.Keyring;
import dev.starling.membership.MasterKey;
import dev.starling.membership.MemberId;
import dev.starling.membership.Rotation;
import dev.starling.membership.Rotation.Heard;
import dev.starling.membership.diagnose.ClusterNotice;
import dev.starling.membership.diagnose.HeardSenders;
import dev.starling.membership.diagnose.Inquiry;
import dev.starling.membership.jgroups.peers.ExpectedHosts;
import dev.starling.membership.jgroups.peers.JGroupsAddresses;
import dev.starling.membership.seal.FrameHeader;
import dev.starling.membership.seal.FrameRoute;
import dev.starling.membership.seal.Freshness;
import dev.starling.membership.seal.Opened;
import dev.starling.membership.seal.Opener;
import dev.starling.membership.seal.Sealer;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * Seals and opens the datagrams between JGroups and the network. It keeps this speaker's keys, each
 * peer's newest key id, the admitted source addresses and the counters. It outlives a protocol
 * stack. Thread-safe.
 */
final class Gate {

  private static final int SOURCES_MAX = 4096;
  private static final long SOURCE_IDLE_NANOS = 600_000_000_000L;

  private final Sealer sealer;
  private final Opener opener;
  private final Freshness freshness;
  private final ExpectedHosts hosts;
  private final IpAddress self;
  private final boolean onlyExpected;
  private final Runnable onChange;
  private final Map<PhysicalAddress, Sender> sources = new ConcurrentHashMap<>();
  private final Map<DropReason, LongAdder> drops = new ConcurrentHashMap<>();
  private final HeardSenders evidence = new HeardSenders();
  private final LongAdder sealed = new LongAdder();
  private final LongAdder opened = new LongAdder();
  private final LongAdder portProbes = new LongAdder();
  private volatile Set<InetAddress> admitted = Set.of();
  private volatile Set<InetAddress> memberAddresses = Set.of();
  private volatile Rotation rotation;
  private volatile Keyring ring;

  /** What the last authentic datagram from an address has shown about its sender. */
  record Source(Heard heard, int aheadSeconds, long lastNanos) {}

  /** An address from which an authentic datagram has come, with what each further one needs. */
  private static final class Sender {
    final FrameRoute inbound;
    final FrameRoute outbound;
    volatile Source last;

    Sender(IpAddress address, IpAddress self, Source first) {
      inbound = route(address, self);
      outbound = route(self, address);
      last = first;
    }
  }

  /**
   * Creates a gate. It calls {@code onChange} after each event that may need a diagnosis or
   * maintenance, such as a refused datagram, a new sender or a change of keys. It refuses the
   * frames that were sealed before {@code startNanos}.
   */
  Gate(Config config, ExpectedHosts hosts, long session, long startNanos, Runnable onChange) {
    this.onChange = onChange;
    sealer = new Sealer(session, config.cluster());
    opener = new Opener(session, config.cluster());
    freshness = new Freshness(session, sealer, opener, startNanos, () -> drop(DropReason.STALE));
    this.hosts = hosts;
    self = new IpAddress(config.bind().getAddress(), config.bind().getPort());
    onlyExpected = config.policy().onlyExpected();
    rotation = Rotation.of(config.keys(), System.nanoTime());
    ring = rotation.ring();
    admit();
  }

  /**
   * Returns the frames that carry {@code data} to {@code destination}: one, or one for each key if
   * the destination's keys are unknown.
   */
  List<byte[]> seal(IpAddress destination, byte[] data, int offset, int length) {
    Sender known = sources.get(destination);
    FrameRoute route = known == null ? route(self, destination) : known.outbound;
    return seal(route, destination, data, offset, length);
  }

  /** Seals {@code data} for sending from the port {@code from} of this host. */
  List<byte[]> seal(IpAddress from, IpAddress destination, byte[] data, int offset, int length) {
    return seal(route(from, destination), destination, data, offset, length);
  }

  private List<byte[]> seal(
      FrameRoute route, IpAddress destination, byte[] data, int offset, int length) {
    List<MasterKey> keys = keysFor(destination);
    int newest = ring.newest().id();
    long seconds = System.currentTimeMillis() / 1000;
    sealed.add(keys.size());
    freshness.beforeSealing(System.nanoTime());
    if (keys.size() == 1) {
      return List.of(sealer.seal(keys.get(0), newest, seconds, route, data, offset, length));
    }
    return keys.stream()
        .map(key -> sealer.seal(key, newest, seconds, route, data, offset, length))
        .toList();
  }

  private static FrameRoute route(IpAddress from, IpAddress to) {
    return FrameRoute.of(from.getIpAddress(), from.getPort(), to.getIpAddress(), to.getPort());
  }

  private List<MasterKey> keysFor(PhysicalAddress destination) {
    Keyring current = ring;
    return current.keys().size() == 1
        ? current.keys()
        : Rotation.sealingKeys(current, source(destination).map(Source::heard));
  }

  /**
   * Returns the payloads that this datagram delivers: its own, or those that have waited for it as
   * the proof of their session. It counts each refused datagram.
   *
   * @param reply gets a datagram to seal and send to {@code source}
   */
  List<byte[]> open(
      IpAddress source, byte[] datagram, int offset, int length, Consumer<byte[]> reply) {
    long nowNanos = System.nanoTime();
    if (!isAdmitted(source)) {
      if (FrameHeader.peek(datagram, offset, length).isPresent()) {
        evidence.foreignHostSeen(source.getIpAddress(), nowNanos);
      }
      return drop(DropReason.UNEXPECTED_SOURCE);
    }
    if (length == CrashHint.PROBE_LENGTH) {
      portProbes.increment();
      return List.of();
    }
    Optional<ClusterNotice> notice = ClusterNotice.decode(datagram, offset, length);
    if (notice.isPresent()) {
      evidence.noticed(source.getIpAddress(), notice.get(), nowNanos);
      onChange.run();
      return List.of();
    }
    long seconds = System.currentTimeMillis() / 1000;
    Sender known = sources.get(source);
    FrameRoute route = known == null ? route(source, self) : known.inbound;
    return switch (opener.open(ring, route, datagram, offset, length, seconds, nowNanos)) {
      case Opened.Dropped(DropReason reason) -> {
        int ahead =
            FrameHeader.peek(datagram, offset, length)
                .map(header -> header.secondsAheadOf(seconds))
                .orElse(0);
        evidence.refused(JGroupsAddresses.socket(source), reason, ahead, nowNanos);
        yield drop(reason);
      }
      case Opened.Frame frame when Inquiry.isMarked(frame.data()) -> openInquiry(source, frame);
      case Opened.Frame frame -> {
        List<byte[]> payloads = new ArrayList<>(1);
        for (Opened.Frame each : freshness.take(frame, nowNanos, reply)) {
          opened.increment();
          recordSource(source, each.header(), seconds, nowNanos);
          payloads.add(each.data());
        }
        yield payloads;
      }
    };
  }

  /**
   * An inquiry must also diagnose a path on which no challenge returns, so it needs no proof unless
   * it concerns a member. It decides nothing, and does not update the sender's record.
   */
  private List<byte[]> openInquiry(IpAddress source, Opened.Frame frame) {
    if (!frame.proven() && memberAddresses.contains(source.getIpAddress())) {
      return drop(DropReason.STALE);
    }
    opened.increment();
    onChange.run();
    return List.of(frame.data());
  }

  /** Opens a datagram that has arrived at the inquiry socket {@code local}, and records it. */
  void openReply(IpAddress source, IpAddress local, byte[] datagram, int length) {
    if (!isAdmitted(source)) {
      drop(DropReason.UNEXPECTED_SOURCE);
      return;
    }
    long nowNanos = System.nanoTime();
    long seconds = System.currentTimeMillis() / 1000;
    switch (opener.open(ring, route(source, local), datagram, 0, length, seconds, nowNanos)) {
      case Opened.Dropped(DropReason reason) -> drop(reason);
      case Opened.Frame frame -> {
        opened.increment();
        Inquiry.decode(frame.data())
            .ifPresent(reply -> evidence.inquired(source.getIpAddress(), reply, false, nowNanos));
      }
    }
  }

  private boolean isAdmitted(IpAddress source) {
    return !onlyExpected || admitted.contains(source.getIpAddress());
  }

  /**
   * Refuses a speaker that sends from a listed address under another name than the listed one, and
   * returns whether it did. Such a speaker would own IPs under an unknown name, or displace the
   * host that has the name. A member with a known name stays, because the list may be ahead of an
   * address change.
   */
  boolean refuseIfMisnamed(Address sender, IpAddress source, @Nullable View view) {
    ExpectedHosts.Host listed = onlyExpected ? hosts.at(source).orElse(null) : null;
    MemberId member = listed == null ? null : JGroupsAddresses.member(sender).orElse(null);
    if (listed == null || member == null || member.node() == listed.node()) {
      return false;
    }
    // Accepts a sender that is listed at this address too: it may have replaced a dead node there.
    if (hosts.of(member.node()).filter(own -> own.address().equals(source)).isPresent()) {
      return false;
    }
    if (hosts.isKnown(member.node()) && view != null && view.containsMember(sender)) {
      return false;
    }
    evidence.refused(JGroupsAddresses.socket(source), DropReason.OTHER_NAME, 0, System.nanoTime());
    drop(DropReason.OTHER_NAME);
    return true;
  }

  private List<byte[]> drop(DropReason reason) {
    drops.computeIfAbsent(reason, fresh -> new LongAdder()).increment();
    onChange.run();
    return List.of();
  }

  private void addSource(IpAddress source, Source first) {
    if (sources.size() >= SOURCES_MAX) {
      sources.values().removeIf(it -> first.lastNanos() - it.last.lastNanos() >= SOURCE_IDLE_NANOS);
    }
    if (sources.size() < SOURCES_MAX) {
      sources.put(source, new Sender(source, self, first));
      onChange.run();
    }
  }

  private void recordSource(IpAddress source, FrameHeader header, long seconds, long nowNanos) {
    // For 0.5 members: only their clocks matter.
    int aheadSeconds = header.reliesOnClock() ? header.secondsAheadOf(seconds) : 0;
    var latest = new Source(new Heard(header.newestId(), header.keyId()), aheadSeconds, nowNanos);
    Sender known = sources.get(source);
    if (known == null) {
      addSource(source, latest);
      return;
    }
    Source previous = known.last;
    known.last = latest;
    if (previous.heard().newestId() != latest.heard().newestId()
        || Math.abs((long) latest.aheadSeconds()) > Opener.CLOCK_TOLERANCE_SECONDS) {
      onChange.run();
    }
  }

  synchronized void install(Keyring configured) {
    use(rotation.install(configured, System.nanoTime()));
  }

  /** Whether this speaker has several keys, or a member has not reported the newest one. */
  boolean isChangingKeys(SortedMap<MemberId, Integer> newestByMember) {
    Rotation current = rotation;
    return current.held().size() > 1 || !current.laggards(newestByMember).isEmpty();
  }

  /** Drops the keys that no member needs any more, and returns whether there was one. */
  synchronized boolean expire(SortedMap<MemberId, Integer> newestByMember, long lingerNanos) {
    Rotation next = rotation.expire(newestByMember, System.nanoTime(), lingerNanos);
    boolean changed = !next.held().equals(rotation.held());
    rotation = next;
    if (changed) {
      use(next);
    }
    return changed;
  }

  private void use(Rotation next) {
    rotation = next;
    ring = next.ring();
    opener.retain(ring);
    onChange.run();
  }

  /** Updates the admitted addresses after the list of expected hosts has changed. */
  void hostsChanged() {
    admit();
  }

  /** Admits datagrams from the members' {@code addresses}, besides those of the expected hosts. */
  void members(Collection<PhysicalAddress> addresses) {
    Set<InetAddress> next = new HashSet<>();
    for (PhysicalAddress address : addresses) {
      if (address instanceof IpAddress ip) {
        next.add(ip.getIpAddress());
      }
    }
    memberAddresses = Collections.unmodifiableSet(next);
    admit();
  }

  private synchronized void admit() {
    Set<InetAddress> next = new HashSet<>(memberAddresses);
    for (ExpectedHosts.Host host : hosts.list()) {
      if (host.address() instanceof IpAddress ip) {
        next.add(ip.getIpAddress());
      }
    }
    admitted = Collections.unmodifiableSet(next);
    onChange.run();
  }

  /** The last authentic datagram from {@code address}, not counting inquiries. */
  Optional<Source> source(PhysicalAddress address) {
    return Optional.ofNullable(sources.get(address)).map(known -> known.last);
  }

  HeardSenders evidence() {
    return evidence;
  }

  Rotation rotation() {
    return rotation;
  }

  long sealed() {
    return sealed.sum();
  }

  long opened() {
    return opened.sum();
  }

  long portProbes() {
    return portProbes.sum();
  }

  /** The number of dropped datagrams for every reason, including zeros. */
  SortedMap<DropReason, Long> drops() {
    freshness.expire(System.nanoTime());
    SortedMap<DropReason, Long> sums = new TreeMap<>();
    for (DropReason reason : DropReason.values()) {
      sums.put(reason, 0L);
    }
    drops.forEach((reason, count) -> sums.put(reason, count.sum()));
    return sums;
  }
}
