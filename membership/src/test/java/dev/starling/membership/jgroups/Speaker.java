package dev.starling.membership.jgroups;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.Peer;
import dev.starling.membership.View;
import dev.starling.membership.jgroups.peers.ExpectedHosts;
import dev.starling.membership.jgroups.peers.JGroupsAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.PhysicalAddress;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.Protocol;
import org.jspecify.annotations.Nullable;

/** One member of a test's cluster, with all that its listener has heard. */
final class Speaker implements Membership.Listener, AutoCloseable {
  final List<Seen> views = new CopyOnWriteArrayList<>();
  final List<Said> messages = new CopyOnWriteArrayList<>();
  final List<MemberId> suspects = new CopyOnWriteArrayList<>();
  final List<MemberId> suspectsBySilence = new CopyOnWriteArrayList<>();
  final List<MemberId> alive = new CopyOnWriteArrayList<>();
  final List<MemberId> dropped = new CopyOnWriteArrayList<>();
  final List<Long> suspectedNanos = new CopyOnWriteArrayList<>();
  final List<Membership.Outsider> outsiders = new CopyOnWriteArrayList<>();
  final List<InetAddress> sought = new CopyOnWriteArrayList<>();
  final AtomicInteger leasesShortened = new AtomicInteger();
  final Faults faults = new Faults();
  final Config config;
  final JGroupsMembership membership;
  private volatile Faults.@Nullable Transport transport;

  /** A view, and when it came. */
  record Seen(View view, long nanos) {}

  /** A message. */
  record Said(MemberId from, String text) {}

  /** A speaker that has not begun. */
  Speaker(Config config) {
    this.config = config;
    membership = new JGroupsMembership(config, this, true, this::newTransport);
  }

  void start() {
    membership.start(sought::add);
  }

  private SealedTransport newTransport(Gate gate, ExpectedHosts hosts) {
    Faults.Transport made = faults.new Transport(gate, hosts);
    transport = made;
    return made;
  }

  static String name(int index) {
    return "n" + index;
  }

  static InetSocketAddress address(int port, int index) {
    return new InetSocketAddress(InetAddress.ofLiteral("127.0.44." + index), port);
  }

  static Peer peer(int port, int index) {
    return new Peer(name(index), address(port, index));
  }

  /** As a killed process. */
  void crash() {
    Objects.requireNonNull(transport, "not started").crash();
  }

  /** Has the next view made without {@code other}, as if it were silent. */
  void suspect(Speaker other) {
    Address address = JGroupsAddresses.address(other.membership.self());
    protocol(GMS.class).up(new Event(Event.SUSPECT, List.of(address)));
  }

  /** As JGroups does with a view that it discards afterwards. */
  void announceViewThatNeverComes() {
    protocol(PartitionMerger.class).down(new Event(Event.TMP_VIEW, protocol(GMS.class).view()));
  }

  List<Protocol> protocols() {
    return Objects.requireNonNull(transport, "not started").getProtocolStack().getProtocols();
  }

  <T extends Protocol> T protocol(Class<T> type) {
    return Objects.requireNonNull(transport, "not started").getProtocolStack().findProtocol(type);
  }

  PhysicalAddress physical() {
    return JGroupsAddresses.physical(config.bind());
  }

  InetAddress address() {
    return config.bind().getAddress();
  }

  String node() {
    return config.node();
  }

  View view() {
    return views.getLast().view();
  }

  int viewSize() {
    return views.isEmpty() ? 0 : view().members().size();
  }

  boolean sees(Speaker other) {
    return !views.isEmpty() && view().members().contains(other.membership.self());
  }

  @Override
  public void viewInstalled(View view, long nanos) {
    views.add(new Seen(view, nanos));
  }

  @Override
  public void messageReceived(MemberId from, byte[] payload, long nanos) {
    messages.add(new Said(from, new String(payload, UTF_8)));
  }

  @Override
  public void suspected(MemberId member, long lastHeardNanos, boolean silent, long nanos) {
    if (silent) {
      suspectsBySilence.add(member);
    }
    suspects.add(member);
    suspectedNanos.add(nanos);
  }

  @Override
  public void signOfLife(MemberId member, long nanos) {
    alive.add(member);
  }

  @Override
  public void dropped(MemberId subject, MemberId observer, long view, long heardNanos) {
    dropped.add(subject);
  }

  @Override
  public void outsiderHeard(Membership.Outsider outsider, long nanos) {
    outsiders.add(outsider);
  }

  @Override
  public void leaseShortened(long nanos) {
    leasesShortened.incrementAndGet();
  }

  @Override
  public void close() {
    membership.close();
  }
}
