package dev.starling.membership.diagnose;

import dev.starling.membership.DropReason;
import dev.starling.membership.Peer;
import dev.starling.membership.PeerProblem;
import dev.starling.membership.seal.Opener;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the recent evidence about one peer, and picks the most specific cause. */
final class PeerCase {
  /** Datagrams of a leaving speaker may follow its goodbye for this long. */
  private static final long LEAVING_NANOS = 1_000_000_000L;

  private final Context context;
  private final PeerFacts facts;
  private final PeerEvidence evidence;
  private final Peer peer;
  private final long sinceNanos;

  /**
   * The inputs that are the same for all peers in one round of the diagnosis.
   *
   * @param byName this speaker and its expected peers
   * @param sinceNanos older evidence does not count
   */
  record Context(
      Peer self,
      ClusterNotice notice,
      Messages messages,
      Map<String, Peer> byName,
      long sinceNanos) {}

  PeerCase(Context context, PeerFacts facts, PeerEvidence evidence) {
    this.context = context;
    this.facts = facts;
    this.evidence = evidence;
    peer = facts.peer();
    sinceNanos = context.sinceNanos();
  }

  Optional<PeerProblem> problem() {
    return nameProblem()
        .or(this::refusalProblem)
        .or(this::pathProblem)
        .or(this::clockProblem)
        .or(this::joinProblem);
  }

  /** Whether the peer should get inquiries. */
  boolean isTroubled() {
    return facts.role() == PeerFacts.Role.ABSENT || isSilent() || isRefused(DropReason.OTHER_NAME);
  }

  /** Whether the peer seems to have no key in common with this speaker. */
  boolean needsNotice() {
    return !isAuthenticated() && isRefused(DropReason.UNKNOWN_KEY);
  }

  Inquiry ownInquiry() {
    boolean nameTaken = inquiry().flatMap(this::ownerOfName).isPresent();
    Peer self = context.self();
    return new Inquiry(
        false, isSilent(), nameTaken, self.address().getPort(), self.node(), peer.node());
  }

  private Optional<PeerProblem> nameProblem() {
    Messages messages = context.messages();
    Inquiry received = inquiry().orElse(null);
    if (received == null) {
      return isRefused(DropReason.OTHER_NAME)
          ? Optional.of(messages.peerNameUnknown(peer))
          : Optional.empty();
    }
    if (!received.sender().equals(peer.node())) {
      return ownerOfName(received)
          .map(owner -> messages.peerNameTaken(peer, owner))
          .or(() -> Optional.of(messages.peerNameDiffers(peer, received.sender())));
    }
    if (received.receiver().equals(context.self().node())) {
      return Optional.empty();
    }
    return Optional.of(
        received.nameTaken()
            ? messages.ownNameTaken(peer, received.receiver())
            : messages.ownNameDiffers(peer, received.receiver()));
  }

  private Optional<Peer> ownerOfName(Inquiry received) {
    return Optional.ofNullable(context.byName().get(received.sender()))
        .filter(owner -> !owner.node().equals(peer.node()));
  }

  /**
   * Explains why the peer's datagrams are refused. Empty if others are accepted, because a peer
   * with several keys may send a copy under each.
   */
  private Optional<PeerProblem> refusalProblem() {
    Messages messages = context.messages();
    if (isAuthenticated()) {
      return Optional.empty();
    }
    return refused(DropReason.STALE)
        .map(ahead -> messages.clockRefused(peer, evidence.steady(ahead)))
        .or(() -> refused(DropReason.BAD_TAG).map(_ -> messages.badTag(peer)))
        .or(() -> refused(DropReason.UNKNOWN_KEY).map(_ -> keyOrCluster()))
        .or(() -> refused(DropReason.BAD_VERSION).map(_ -> messages.otherProtocol(peer)));
  }

  private PeerProblem keyOrCluster() {
    Messages messages = context.messages();
    return Seen.since(evidence.notice, sinceNanos)
        .map(
            notice ->
                notice.clusterHash() == context.notice().clusterHash()
                    ? messages.otherKey(peer)
                    : messages.otherCluster(peer))
        .orElseGet(() -> messages.otherKeyOrCluster(peer));
  }

  private Optional<PeerProblem> pathProblem() {
    Messages messages = context.messages();
    // The peer hears nothing although we reply to each of its requests, so our replies are blocked.
    if (Seen.since(evidence.request, sinceNanos).filter(Inquiry::silent).isPresent()) {
      return Optional.of(messages.outboundBlocked(peer));
    }
    if (!isSilent()) {
      return Optional.empty();
    }
    if (Seen.since(evidence.replyAtInquirySocket, sinceNanos).isPresent()) {
      return Optional.of(messages.inboundBlocked(peer));
    }
    return hasLeft() ? Optional.empty() : Optional.of(messages.silent(peer));
  }

  /**
   * Reports a 0.5 peer whose clock is too far off. It may still be a member, because the time is
   * checked only in the first datagram of a process.
   */
  private Optional<PeerProblem> clockProblem() {
    return Seen.since(facts.heard(), sinceNanos)
        .filter(ahead -> Math.abs((long) ahead) > Opener.CLOCK_TOLERANCE_SECONDS)
        .map(ahead -> context.messages().clockDrifted(peer, evidence.steady(ahead)));
  }

  private Optional<PeerProblem> joinProblem() {
    return facts.role() == PeerFacts.Role.ABSENT && isHeard()
        ? Optional.of(context.messages().notJoined(peer))
        : Optional.empty();
  }

  private boolean isSilent() {
    return facts.role() != PeerFacts.Role.MEMBER
        && evidence.trackedSinceNanos - sinceNanos < 0
        && !isHeard()
        && !isAnyRefused();
  }

  private boolean hasLeft() {
    Seen<Boolean> goodbye = evidence.goodbye;
    return goodbye != null && Seen.since(facts.heard(), goodbye.nanos() + LEAVING_NANOS).isEmpty();
  }

  /** Whether an authentic datagram has come from cluster port to cluster port. */
  private boolean isHeard() {
    return Seen.since(facts.heard(), sinceNanos).isPresent()
        || Seen.since(evidence.replyAtClusterPort, sinceNanos).isPresent();
  }

  /**
   * Whether the peer is known to have our key. A member that owes us no heartbeats always counts,
   * so that a forged datagram cannot cause a diagnosis about it.
   */
  private boolean isAuthenticated() {
    return facts.role() == PeerFacts.Role.MEMBER || isHeard() || inquiry().isPresent();
  }

  private Optional<Inquiry> inquiry() {
    return Seen.since(evidence.inquiry, sinceNanos);
  }

  private boolean isAnyRefused() {
    return Stream.of(
            DropReason.STALE, DropReason.BAD_TAG, DropReason.UNKNOWN_KEY, DropReason.BAD_VERSION)
        .anyMatch(this::isRefused);
  }

  private boolean isRefused(DropReason reason) {
    return refused(reason).isPresent();
  }

  private Optional<Integer> refused(DropReason reason) {
    return Seen.since(evidence.refusals.get(reason), sinceNanos);
  }
}
