package dev.starling.membership.jgroups;

import dev.starling.membership.jgroups.peers.ExpectedHosts;
import java.io.IOException;
import java.util.Collection;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.MessageFactory;
import org.jgroups.PhysicalAddress;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.ByteArrayDataInputStream;

/** What goes wrong between one speaker and the others. */
final class Faults {
  private static final int VERSION_AND_FLAGS_BYTES = 3;

  private volatile Set<Address> lostTo = Set.of();
  private volatile Set<Address> lostFrom = Set.of();
  private volatile Predicate<Message> lostMessages = message -> false;
  private volatile boolean dead;
  private volatile Consumer<byte[]> recorder = frame -> {};
  private volatile Consumer<byte[]> sentRecorder = frame -> {};

  private volatile Consumer<Message> afterSending = message -> {};

  /** Loses both ways between this speaker and these. */
  void part(Collection<Speaker> others) {
    loseTo(others);
    loseFrom(others);
  }

  /** Loses what this speaker sends to these. */
  void loseTo(Collection<Speaker> others) {
    lostTo = addresses(others);
  }

  /** Loses what these send to this speaker. */
  void loseFrom(Collection<Speaker> others) {
    lostFrom = addresses(others);
  }

  /** Loses those messages of this speaker that match. */
  void lose(Predicate<Message> messages) {
    lostMessages = messages;
  }

  /** Nothing is lost any more. */
  void heal() {
    lostMessages = message -> false;
    lostTo = Set.of();
    lostFrom = Set.of();
  }

  /** A copy of every frame that comes in goes to {@code frames} as well. */
  void record(Consumer<byte[]> frames) {
    recorder = frames;
  }

  /** Every frame that is to go out goes to {@code frames} as well. */
  void recordSent(Consumer<byte[]> frames) {
    sentRecorder = frames;
  }

  /** The message of every datagram goes to {@code messages} after it was sent or lost. */
  void afterSending(Consumer<Message> messages) {
    afterSending = messages;
  }

  /** As a firewall in front of the cluster port, which does not look at the source port. */
  private static boolean isSameHost(Address one, Address other) {
    return ((IpAddress) one).getIpAddress().equals(((IpAddress) other).getIpAddress());
  }

  private static Set<Address> addresses(Collection<Speaker> speakers) {
    return speakers.stream().map(Speaker::physical).collect(Collectors.toUnmodifiableSet());
  }

  /** A transport under these faults. */
  final class Transport extends SealedTransport {
    Transport(Gate gate, ExpectedHosts hosts) {
      super(gate, hosts);
    }

    /** As a killed process: the port is closed, nothing is sent any more. */
    void crash() {
      dead = true;
      destroySockets();
    }

    @Override
    public void sendUnicast(PhysicalAddress destination, byte[] data, int offset, int length) {
      Message message = parse(data, offset, length);
      if (!lostMessages.test(message)) {
        super.sendUnicast(destination, data, offset, length);
      }
      afterSending.accept(message);
    }

    private static Message parse(byte[] data, int offset, int length) {
      var in = new ByteArrayDataInputStream(data, offset, length);
      try {
        in.skipBytes(VERSION_AND_FLAGS_BYTES);
        Message message = MessageFactory.create(in.readShort());
        message.readFrom(in);
        return message;
      } catch (IOException | ClassNotFoundException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    void transmit(PhysicalAddress destination, byte[] frame) {
      sentRecorder.accept(frame);
      if (!dead && !lostTo.contains(destination)) {
        super.transmit(destination, frame);
      }
    }

    @Override
    public void receive(Address sender, byte[] datagram, int offset, int length) {
      if (!dead && lostFrom.stream().noneMatch(lost -> isSameHost(lost, sender))) {
        byte[] copy = new byte[length];
        System.arraycopy(datagram, offset, copy, 0, length);
        recorder.accept(copy);
        super.receive(sender, datagram, offset, length);
      }
    }
  }
}
