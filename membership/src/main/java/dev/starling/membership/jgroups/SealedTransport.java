package dev.starling.membership.jgroups;

import dev.starling.membership.MemberId;
import dev.starling.membership.diagnose.Inquiry;
import dev.starling.membership.jgroups.peers.ExpectedHosts;
import dev.starling.membership.jgroups.peers.JGroupsAddresses;
import dev.starling.membership.seal.FrameHeader;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.MulticastSocket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.Header;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.protocols.UDP;
import org.jgroups.stack.DiagnosticsHandler;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * A UDP transport that seals every outgoing datagram, and opens every incoming one before JGroups
 * parses it. It sends to each member separately, never by IP multicast.
 */
class SealedTransport extends UDP {
  /** How long a peer counts as heard after a datagram: ten times the longest hello interval. */
  private static final long HEARD_NANOS = 2_000_000_000L;

  private final Gate gate;
  private final ExpectedHosts hosts;
  private final LongAdder sendFailures = new LongAdder();

  /**
   * The members whose address is confirmed by a datagram. A live member soon gets here, because it
   * broadcasts its description in every view.
   */
  private final Set<Address> heardOnce = new HashSet<>();

  /** The source of the datagram that the one receiving thread is handling. */
  private @Nullable IpAddress receivingFrom;

  private volatile @Nullable SignalEnvelope envelope;

  @SuppressWarnings("NullAway")
  SealedTransport(Gate gate, ExpectedHosts hosts) {
    this.gate = gate;
    this.hosts = hosts;
    setId(WireIds.TRANSPORT);
    ip_mcast = false;
    message_processing_policy = null; // or JGroups replaces the next one by its own
    msg_processing_policy = new InlineSignals(this::refuseIfMisnamed);
  }

  /** Disables JGroups' diagnostics, which would let any host read and change settings. */
  @Override
  public DiagnosticsHandler createDiagnosticsHandler() {
    DiagnosticsHandler handler = super.createDiagnosticsHandler();
    handler.setEnabled(false);
    return handler;
  }

  /** Does nothing, because the interface matters only for IP multicast. */
  @Override
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // as JGroups declares it
  protected <T extends UDP> T setNetworkInterface(InetAddress address, MulticastSocket socket) {
    return (T) this;
  }

  @Override
  public void sendUnicast(PhysicalAddress destination, byte[] data, int offset, int length) {
    if (destination instanceof IpAddress ip) {
      WireVersion.stamp(data, offset);
      sealAndSend(ip, data, offset, length);
    }
  }

  private void sealAndSend(IpAddress destination, byte[] data, int offset, int length) {
    for (byte[] frame : gate.seal(destination, data, offset, length)) {
      transmit(destination, frame);
    }
  }

  @Override
  protected boolean versionMatch(short version, Address sender) {
    return WireVersion.isAccepted(version);
  }

  /**
   * Sends a detector's signal directly, without JGroups' protocols. Returns false if this speaker
   * has no view, or the address of {@code to} is unknown.
   *
   * @param batch queues a routine heartbeat; null for any other signal
   */
  boolean sendSignal(MemberId to, SignalHeader signal, @Nullable HeartbeatSocket batch) {
    SignalEnvelope known = envelope;
    if (known == null
        || !(getPhysicalAddressFromCache(JGroupsAddresses.address(to)) instanceof IpAddress ip)) {
      return false;
    }
    byte[] data = known.write(to, signal);
    for (byte[] frame : gate.seal(ip, data, 0, data.length)) {
      if (batch == null || !batch.queue(ip.getIpAddress(), ip.getPort(), frame)) {
        transmit(ip, frame);
      }
    }
    return true;
  }

  void flush(HeartbeatSocket batch) {
    sendFailures.add(batch.flush());
  }

  /** Returns the signal in a datagram of the {@link HeartbeatSocket}, or null. */
  SignalEnvelope.@Nullable Received openRoutine(IpAddress source, byte[] datagram, int length) {
    SignalEnvelope known = envelope;
    List<byte[]> data = open(source, datagram, 0, length);
    SignalEnvelope.Received signal =
        known == null || data.isEmpty() ? null : known.read(data.getLast());
    return signal == null
            || gate.refuseIfMisnamed(JGroupsAddresses.address(signal.from()), source, view)
        ? null
        : signal;
  }

  private List<byte[]> open(IpAddress source, byte[] datagram, int offset, int length) {
    int mark = length > FrameHeader.OVERHEAD && datagram[offset] == HeartbeatSocket.MARK ? 1 : 0;
    return gate.open(
        source,
        datagram,
        offset + mark,
        length - mark,
        reply -> sealAndSend(source, reply, 0, reply.length));
  }

  /** Hands a signal straight to the detector; returns false if {@code data} is anything else. */
  private boolean receiveSignal(IpAddress source, byte[] data) {
    SignalEnvelope known = envelope;
    SignalEnvelope.Received signal = known == null ? null : known.read(data);
    if (signal == null || !(up_prot instanceof DetectorProtocol detector)) {
      return false;
    }
    if (!gate.refuseIfMisnamed(JGroupsAddresses.address(signal.from()), source, view)) {
      detector.received(signal.from(), signal.header());
    }
    return true;
  }

  /** Sends one frame. If the kernel refuses it, it is counted and lost like any datagram. */
  void transmit(PhysicalAddress destination, byte[] frame) {
    if (destination instanceof IpAddress ip) {
      try {
        _send(ip.getIpAddress(), ip.getPort(), frame, 0, frame.length);
      } catch (IOException e) {
        sendFailures.increment();
      } catch (Exception e) {
        throw new IllegalStateException("sending fails by IOException only", e);
      }
    }
  }

  @Override
  public void receive(Address sender, byte[] datagram, int offset, int length) {
    if (sender instanceof IpAddress source) {
      for (byte[] data : open(source, datagram, offset, length)) {
        deliver(source, data);
      }
    }
  }

  private void deliver(IpAddress source, byte[] data) {
    if (Inquiry.isMarked(data)) {
      Inquiry.decode(data).ifPresent(inquiry -> answer(source, inquiry));
    } else if (!receiveSignal(source, data)) {
      receivingFrom = source;
      super.receive(source, data, 0, data.length);
    }
  }

  /** Replies to the inquiry's source port and the peer's cluster port, to reveal a blocked one. */
  private void answer(IpAddress source, Inquiry inquiry) {
    InetAddress peer = source.getIpAddress();
    gate.evidence()
        .inquired(peer, inquiry, true, System.nanoTime())
        .map(Inquiry::encode)
        .ifPresent(
            reply -> {
              sealAndSend(new IpAddress(peer, inquiry.port()), reply, 0, reply.length);
              sealAndSend(source, reply, 0, reply.length);
            });
  }

  /** Records for the diagnosis that {@code member} has sent its goodbye. */
  void goodbyeHeard(MemberId member) {
    PhysicalAddress address = getPhysicalAddressFromCache(JGroupsAddresses.address(member));
    if (address != null) {
      gate.evidence().left(JGroupsAddresses.socket(address), System.nanoTime());
    }
  }

  private boolean refuseIfMisnamed(Address sender) {
    IpAddress source = receivingFrom;
    return source != null && gate.refuseIfMisnamed(sender, source, view);
  }

  /**
   * Returns the address of {@code member} from JGroups' cache, or else from the list of hosts, so
   * that the first message to a member needs no discovery.
   */
  @Override
  public PhysicalAddress getPhysicalAddressFromCache(Address member) {
    PhysicalAddress known = super.getPhysicalAddressFromCache(member);
    return known != null ? known : hostOf(member);
  }

  @SuppressWarnings("NullAway") // JGroups' way to say that it is not known
  private PhysicalAddress hostOf(Address member) {
    return JGroupsAddresses.member(member)
        .map(MemberId::node)
        .flatMap(hosts::of)
        .map(ExpectedHosts.Host::address)
        .orElse(null);
  }

  @Override
  public Object down(Event event) {
    boolean changesView = event.getType() == Event.VIEW_CHANGE;
    if (changesView || event.getType() == Event.TMP_VIEW) {
      View view = event.getArg();
      for (Address member : view.getMembers()) {
        PhysicalAddress address = getPhysicalAddressFromCache(member);
        if (address != null) {
          addPhysicalAddressToCache(member, address, false);
        }
      }
    }
    Object result = super.down(event);
    if (changesView) {
      gate.members(addressesOf(event.getArg()));
      Header cluster = header;
      if (envelope == null && cluster != null) {
        envelope =
            JGroupsAddresses.member(local_addr)
                .map(self -> new SignalEnvelope(self, cluster))
                .orElse(null);
      }
    } else if (event.getType() == Event.DISCONNECT) {
      envelope = null;
    }
    return result;
  }

  private List<PhysicalAddress> addressesOf(View view) {
    List<PhysicalAddress> addresses = new ArrayList<>();
    for (Address member : view.getMembers()) {
      PhysicalAddress address = getPhysicalAddressFromCache(member);
      if (address != null) {
        addresses.add(address);
      }
    }
    return addresses;
  }

  /** Whether an authentic datagram has lately come from the address of {@code member}. */
  boolean isHeard(Address member) {
    return isHeardAt(getPhysicalAddressFromCache(member));
  }

  private boolean isHeardAt(@Nullable PhysicalAddress address) {
    return Optional.ofNullable(address)
        .flatMap(gate::source)
        .filter(source -> System.nanoTime() - source.lastNanos() < HEARD_NANOS)
        .isPresent();
  }

  /**
   * Corrects the address of each member that joined while the list of hosts had its old one. The
   * list alone is no proof, because it may be ahead of the member: the new address must be heard,
   * and the old one not once since the join. Only the housekeeper's thread calls this.
   *
   * @return whether an address has changed
   */
  boolean correctAddresses() {
    View current = view;
    if (current == null) {
      return false;
    }
    heardOnce.removeIf(member -> !current.containsMember(member));
    boolean corrected = false;
    for (Address member : current.getMembers()) {
      if (heardOnce.contains(member)) {
        continue;
      }
      PhysicalAddress listed = hostOf(member);
      if (isHeard(member)) {
        heardOnce.add(member);
      } else if (isHeardAt(listed) && !addressesOf(current).contains(listed)) {
        addPhysicalAddressToCache(member, listed, true);
        corrected = true;
      }
    }
    if (corrected) {
      gate.members(addressesOf(current));
    }
    return corrected;
  }

  /** False for a transport in memory, whose members have no ports that could be probed. */
  boolean hasSockets() {
    return true;
  }

  /** Whether the cluster port is open. */
  boolean isListening() {
    DatagramSocket socket = sock;
    return socket != null && socket.isBound() && !socket.isClosed();
  }

  /** The number of frames that the kernel has refused. */
  long sendFailures() {
    return sendFailures.sum();
  }
}
