package dev.starling.speaker.jvm;

import dev.starling.core.PeerMessage;
import dev.starling.core.step.wire.PeerMessageCodec;
import dev.starling.membership.Keyring;
import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.MembershipStatus;
import dev.starling.membership.Peer;
import dev.starling.membership.View;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The membership of a {@link FailoverWarmUp}; it discards all messages. */
final class NoOpMembership implements Membership {
  private final MemberId self;
  private long lastSequence;
  private SortedMap<Integer, List<Byte>> lastFields = new TreeMap<>();

  NoOpMembership(MemberId self) {
    this.self = self;
  }

  /** The sequence number of the last description that was sent. */
  long lastSequence() {
    return lastSequence;
  }

  /** The fields of the last extended description. */
  SortedMap<Integer, List<Byte>> lastFields() {
    return lastFields;
  }

  @Override
  public MemberId self() {
    return self;
  }

  @Override
  public void start(Seeker seeker) {}

  @Override
  public void expect(Collection<Peer> peers) {}

  @Override
  public void announcePause(boolean ahead) {}

  @Override
  public void install(Keyring keys) {}

  @Override
  public void broadcast(byte[] payload) {
    switch (PeerMessageCodec.parse(payload)) {
      case PeerMessage.Described described -> lastSequence = described.sequence();
      case PeerMessage.Extended extended -> {
        lastSequence = extended.described().sequence();
        lastFields = extended.fields();
      }
      case null, default -> {}
    }
  }

  @Override
  public void send(MemberId to, byte[] payload) {}

  @Override
  public void viewTaken(View view) {}

  @Override
  public void hail() {}

  @Override
  public long leaseUntilNanos() {
    return Long.MAX_VALUE;
  }

  @Override
  public MembershipStatus status() {
    return new MembershipStatus(
        "rehearsal",
        "",
        false,
        List.of(),
        List.of(),
        new MembershipStatus.Counts(0, 0, 0, 0, 0, 0, 0, 0),
        new TreeMap<>());
  }

  @Override
  public void close() {}
}
