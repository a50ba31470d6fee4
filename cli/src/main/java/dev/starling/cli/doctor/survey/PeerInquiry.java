package dev.starling.cli.doctor.survey;

import dev.starling.cli.doctor.rules.PeerContact;
import dev.starling.cli.doctor.rules.PeerContact.Sign;
import dev.starling.membership.DropReason;
import dev.starling.membership.KeyStretching;
import dev.starling.membership.KeyText;
import dev.starling.membership.Keyring;
import dev.starling.membership.MasterKey;
import dev.starling.membership.diagnose.ClusterNotice;
import dev.starling.membership.diagnose.Inquiry;
import dev.starling.membership.seal.FrameHeader;
import dev.starling.membership.seal.FrameRoute;
import dev.starling.membership.seal.Opened;
import dev.starling.membership.seal.Opener;
import dev.starling.membership.seal.Sealer;
import dev.starling.settings.config.SpeakerSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends inquiries to the peers in place of a speaker. An inquiry never changes a view. A peer
 * replies to the source port and to the cluster port, which tells a blocked port from a blocked
 * path. A peer that cannot open the inquiry does not reply, but its own datagrams to the cluster
 * port show why.
 */
final class PeerInquiry {
  private static final Duration LIMIT = Duration.ofSeconds(2);
  private static final Duration ROUND = Duration.ofMillis(400);

  private final SpeakerSettings config;
  private final Keyring keys;
  private final Sealer sealer;
  private final Opener opener;
  private final Map<String, PeerContact> contacts = new LinkedHashMap<>();
  private final ByteBuffer buffer = ByteBuffer.allocate(FrameHeader.FRAME_LENGTH_MAX);

  private PeerInquiry(SpeakerSettings config, Keyring keys) {
    this.config = config;
    this.keys = keys;
    long session = new SecureRandom().nextLong();
    sealer = new Sealer(session, config.cluster());
    opener = new Opener(session, config.cluster());
    config.peers().stream()
        .filter(peer -> !peer.name().equals(config.node()))
        .forEach(peer -> contacts.put(peer.name(), PeerContact.silent(peer)));
  }

  /**
   * Returns what each peer has sent within two seconds.
   *
   * @throws BindException if the cluster port is taken
   */
  static List<PeerContact> ask(SpeakerSettings config, List<KeyText> keys) throws IOException {
    PeerInquiry probe = new PeerInquiry(config, new KeyStretching(config.cluster()).ring(keys));
    try (Selector selector = Selector.open();
        DatagramChannel cluster = DatagramChannel.open();
        DatagramChannel other = DatagramChannel.open()) {
      cluster.bind(new InetSocketAddress(config.bind(), config.port()));
      other.bind(new InetSocketAddress(config.bind(), 0));
      for (DatagramChannel channel : List.of(cluster, other)) {
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
      }
      for (int round = 0; round < LIMIT.dividedBy(ROUND) && !probe.isComplete(); round++) {
        probe.send(cluster);
        probe.send(other);
        long end = System.nanoTime() + ROUND.toNanos();
        while (!probe.isComplete() && System.nanoTime() - end < 0) {
          selector.select(_ -> {}, 20);
          probe.receive(cluster);
          probe.receive(other);
        }
      }
    }
    return List.copyOf(probe.contacts.values());
  }

  private boolean isComplete() {
    return contacts.values().stream().allMatch(PeerInquiry::hasAnswered);
  }

  private static boolean hasAnswered(PeerContact contact) {
    return contact.has(Sign.REPLY) && contact.has(Sign.AT_CLUSTER_PORT);
  }

  private void send(DatagramChannel channel) throws IOException {
    InetSocketAddress local = (InetSocketAddress) channel.getLocalAddress();
    for (PeerContact contact : contacts.values()) {
      SpeakerSettings.Peer peer = contact.peer();
      // With silent set, the peer would report that its own datagrams are blocked.
      byte[] data =
          new Inquiry(
                  /* reply= */ false,
                  /* silent= */ false,
                  /* nameTaken= */ false,
                  config.port(),
                  config.node(),
                  peer.name())
              .encode();
      FrameRoute route = FrameRoute.of(local, peer.address());
      for (MasterKey key : hasAnswered(contact) ? List.<MasterKey>of() : keys.keys()) {
        byte[] frame = sealer.seal(key, keys.newest().id(), now(), route, data, 0, data.length);
        try {
          channel.send(ByteBuffer.wrap(frame), peer.address());
        } catch (IOException _) {
          // A missing route or a local firewall shows as a peer that does not reply.
        }
      }
    }
  }

  private void receive(DatagramChannel channel) throws IOException {
    InetSocketAddress local = (InetSocketAddress) channel.getLocalAddress();
    if (channel.receive(buffer.clear()) instanceof InetSocketAddress source) {
      contacts.replaceAll(
          (_, contact) -> {
            if (!isFrom(contact.peer(), source)) {
              return contact;
            }
            PeerContact next = read(contact, FrameRoute.of(source, local));
            return local.getPort() == config.port() ? next.with(Sign.AT_CLUSTER_PORT) : next;
          });
    }
  }

  /** A peer's inquiries come from any port. Peers that share an address differ by their port. */
  private boolean isFrom(SpeakerSettings.Peer peer, InetSocketAddress source) {
    InetAddress address = source.getAddress();
    return peer.address().equals(source)
        || (peer.address().getAddress().equals(address)
            && config.peers().stream().filter(p -> p.address().getAddress().equals(address)).count()
                == 1);
  }

  private PeerContact read(PeerContact contact, FrameRoute route) {
    byte[] datagram = buffer.array();
    int length = buffer.position();
    ClusterNotice notice = ClusterNotice.decode(datagram, 0, length).orElse(null);
    if (notice != null) {
      int own = ClusterNotice.of(config.port(), config.cluster()).clusterHash();
      return contact.with(notice.clusterHash() == own ? Sign.SAME_CLUSTER : Sign.OTHER_CLUSTER);
    }
    FrameHeader header = FrameHeader.peek(datagram, 0, length).orElse(null);
    if (header == null) {
      return length < FrameHeader.OVERHEAD ? contact : contact.with(Sign.OTHER_PROTOCOL);
    }
    // For 0.5 members: opening at the sender's own time authenticates a clock that is far off.
    long now = now();
    long ahead = header.secondsAheadOf(now);
    return switch (opener.open(keys, route, datagram, 0, length, now + ahead, System.nanoTime())) {
      case Opened.Frame frame ->
          contact.authentic(ahead, Inquiry.decode(frame.data()).orElse(null));
      case Opened.Dropped(DropReason why) when why == DropReason.UNKNOWN_KEY ->
          contact.with(Sign.UNKNOWN_KEY);
      case Opened.Dropped(DropReason why) ->
          why == DropReason.BAD_TAG ? contact.with(Sign.BAD_TAG) : contact;
    };
  }

  private static long now() {
    return System.currentTimeMillis() / 1_000;
  }
}
