package dev.starling.membership.diagnose;

import dev.starling.membership.DropReason;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The latest observation of each kind about one peer. Thread-safe. */
final class PeerEvidence {
  /**
   * A clock offset must change by more than this to be reported again. Otherwise rounding would
   * change the problem's text in each round.
   */
  private static final int CLOCK_JITTER_SECONDS = 2;

  /** Only for the diagnoser's thread. */
  long trackedSinceNanos;

  final Map<DropReason, Seen<Integer>> refusals = new ConcurrentHashMap<>();
  volatile @Nullable Seen<ClusterNotice> notice;
  volatile @Nullable Seen<Inquiry> inquiry;
  volatile @Nullable Seen<Inquiry> request;
  volatile @Nullable Seen<Inquiry> replyAtClusterPort;
  volatile @Nullable Seen<Inquiry> replyAtInquirySocket;
  volatile @Nullable Seen<Boolean> goodbye;

  /** This speaker's current inquiry for the peer, which also serves as the reply. */
  volatile @Nullable Inquiry own;

  private int reportedAheadSeconds;

  PeerEvidence(long nowNanos) {
    trackedSinceNanos = nowNanos;
  }

  void refused(DropReason reason, int aheadSeconds, long nowNanos) {
    refusals.put(reason, new Seen<>(aheadSeconds, nowNanos));
  }

  Optional<Inquiry> inquired(Inquiry received, boolean atClusterPort, long nowNanos) {
    Seen<Inquiry> seen = new Seen<>(received, nowNanos);
    inquiry = seen;
    if (!received.reply()) {
      request = seen;
      return Optional.ofNullable(own).map(Inquiry::asReply);
    }
    if (atClusterPort) {
      replyAtClusterPort = seen;
    } else {
      replyAtInquirySocket = seen;
    }
    return Optional.empty();
  }

  /**
   * Returns the last reported clock offset, unless the new one differs by more than the jitter.
   * Only for the diagnoser's thread.
   */
  int steady(int aheadSeconds) {
    if (Math.abs((long) aheadSeconds - reportedAheadSeconds) > CLOCK_JITTER_SECONDS) {
      reportedAheadSeconds = aheadSeconds;
    }
    return reportedAheadSeconds;
  }
}
