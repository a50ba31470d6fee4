package dev.starling.membership.jgroups;

import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.jgroups.peers.ExpectedHosts;
import dev.starling.membership.jgroups.peers.JGroupsAddresses;
import dev.starling.membership.jgroups.peers.RelayingGms;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jgroups.protocols.FRAG4;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.stack.Protocol;

/**
 * The protocols of one JGroups channel, with their settings. Reliable delivery and the agreement on
 * views are JGroups' own.
 */
record ProtocolStack(
    SealedTransport transport,
    DetectorProtocol detector,
    HostDiscovery discovery,
    PartitionMerger merger) {
  private static final int SOCKET_BUFFER_BYTES = 200_000;
  private static final int THREADS_MAX = 100;

  /** The step of JGroups' coarse clock, which only ages idle connections, over minutes. */
  private static final long CLOCK_STEP_MILLIS = 10_000;

  // The gossip must go on at rest, because it also reveals the loss of a last broadcast.
  private static final int STABLE_GOSSIP_MILLIS = 5000;
  private static final int STABLE_BYTES_MAX = 1_000_000;
  private static final int FRAGMENT_BYTES = 1200;
  private static final int JOIN_MILLIS = 500;
  private static final int JOIN_MILLIS_MAX = 2000;
  private static final long SLOW_BUILD_NANOS = 300_000_000;
  private static final int LEAVE_MILLIS = 500;
  private static final int VIEW_ACK_MILLIS = 200;
  private static final int ALL_JOINING_RETRY_MILLIS = 50;

  static ProtocolStack of(
      SealedTransport transport,
      DetectorProtocol detector,
      ExpectedHosts hosts,
      Membership.Listener listener,
      Membership.Seeker seeker) {
    var merger = new PartitionMerger(hosts, listener, seeker, detector::pace);
    return new ProtocolStack(transport, detector, new HostDiscovery(hosts), merger);
  }

  /** Builds the channel of the member {@code self}, which has yet to connect. */
  JChannel channel(Config config, MemberId self, Membership.Listener listener) throws Exception {
    JChannel created = new JChannel(protocols(config));
    created.setName(config.node());
    created.setDiscardOwnMessages(true);
    created.addAddressGenerator(() -> JGroupsAddresses.address(self));
    created.setReceiver(new Inbox(listener));
    return created;
  }

  /** All protocols, bottom first. */
  private List<Protocol> protocols(Config config) {
    configureTransport(config);
    Retransmission reliable = new Retransmission(this::retransmitMillis, transport::isHeard);
    return List.of(
        transport,
        detector,
        discovery,
        merger,
        reliable.multicasts(),
        reliable.unicasts(),
        new STABLE().setDesiredAverageGossip(STABLE_GOSSIP_MILLIS).setMaxBytes(STABLE_BYTES_MAX),
        // Fragments below the membership protocol (GMS): a large view exceeds one datagram.
        new FRAG4().setFragSize(FRAGMENT_BYTES),
        views());
  }

  /**
   * Extends the join timeout on a busy machine, on which the channel took {@code buildNanos} to
   * build. After a power failure the peers are as busy, and a speaker that gives up on them founds
   * a group of its own, or ends up in two views.
   */
  void adaptJoinTimeout(long buildNanos) {
    GMS views = transport.getProtocolStack().findProtocol(GMS.class);
    long millis =
        joinMillis(buildNanos) + merger.crowdMillis((int) (buildNanos / SLOW_BUILD_NANOS));
    views.setJoinTimeout(millis);
    discovery.joinTimeout(millis);
  }

  static long joinMillis(long buildNanos) {
    return Math.clamp(buildNanos / 1_000_000, JOIN_MILLIS, JOIN_MILLIS_MAX);
  }

  /** Applies the list of hosts: sends hellos to new ones, and corrects the members' addresses. */
  void followHosts() {
    merger.resumeHellos();
    if (transport.correctAddresses()) {
      detector.watch();
    }
  }

  /** In a late crowd, a missing acknowledgement is more often late than lost. */
  private long retransmitMillis() {
    return Math.max(detector.pace().retransmitMillis(), merger.crowdMillis(merger.slowdown()) / 4);
  }

  private void configureTransport(Config config) {
    transport.setBindAddress(config.bind().getAddress());
    transport.setBindPort(config.bind().getPort());
    transport.setPortRange(0);
    transport.setUcastRecvBufSize(SOCKET_BUFFER_BYTES);
    transport.setUcastSendBufSize(SOCKET_BUFFER_BYTES);
    transport.setBundlerType("no-bundler");
    transport.setValue("time_service_interval", CLOCK_STEP_MILLIS);
    transport.useVirtualThreads(false);
    transport.setThreadFactory(new StrictThreads());
    transport.getThreadPool().setMinThreads(0).setMaxThreads(THREADS_MAX);
    transport.logDiscardMsgs(false);
  }

  private GMS views() {
    GMS views = new RelayingGms(() -> detector.pace().retransmitMillis(), detector::isStrained);
    views.setLeaveTimeout(LEAVE_MILLIS);
    views.setMergeTimeout(ProtocolTimers.USUAL.mergeMillis());
    views.setViewAckCollectionTimeout(VIEW_ACK_MILLIS);
    views.setValue("all_clients_retry_timeout", ALL_JOINING_RETRY_MILLIS);
    // No limit on join attempts: one takes from 50 ms to seconds, so HostDiscovery limits the time.
    views.setMaxJoinAttempts(0);
    views.printLocalAddress(false);
    views.logCollectMessages(false);
    views.logViewWarnings(false);
    return views;
  }

  /** Passes views and messages to the listener. It runs under JGroups' locks and must not block. */
  private record Inbox(Membership.Listener listener) implements Receiver {
    @Override
    public void viewAccepted(View view) {
      long now = System.nanoTime();
      JGroupsAddresses.view(view).ifPresent(installed -> listener.viewInstalled(installed, now));
    }

    @Override
    public void receive(Message message) {
      long now = System.nanoTime();
      Address source = message.getSrc();
      byte[] payload = payload(message);
      JGroupsAddresses.member(source)
          .ifPresent(from -> listener.messageReceived(from, payload, now));
    }

    private static byte[] payload(Message message) {
      if (!message.hasArray() || message.getLength() == 0) {
        return new byte[0];
      }
      byte[] copy = new byte[message.getLength()];
      System.arraycopy(message.getArray(), message.getOffset(), copy, 0, copy.length);
      return copy;
    }
  }
}
