package dev.starling.core.absence.early;

import dev.starling.core.Effect;
import dev.starling.core.PeerMessage;
import dev.starling.core.cluster.nodes.DescribedHost;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.hosts.HostEvidence;
import dev.starling.core.step.hosts.ProbeOrder;
import dev.starling.core.step.hosts.WatchedHost;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.ShortTimers;
import dev.starling.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Answers the peers that ask whether an owner's host is silent.
 *
 * <p>Suppose that n2 asks n3 about n1. n3 probes both. It confirms the silence if n1 misses a probe
 * on every shared link, while n2 answers the first probe on one of them. The speakers may talk on
 * another network, so the question alone would not rule out a pause of the switch. If n1 answers,
 * n3 says nothing.
 */
final class SecondOpinions {
  /** A second opinion that takes longer may describe an outage that has ended. */
  static final long VALID_NANOS = 100_000_000L;

  private static final int OPEN_MAX = 16;

  private record Inquiry(
      MemberId from,
      PeerMessage.SilenceQuestion question,
      Map<String, WatchedHost> owner,
      Map<String, WatchedHost> asker,
      long endNanos) {
    boolean isRefuted() {
      return owner.values().stream().anyMatch(WatchedHost::hasAnsweredUnicast)
          || asker.values().stream().allMatch(it -> it.misses() > 0);
    }

    boolean isConfirmed() {
      return owner.values().stream().allMatch(it -> it.misses() > 0)
          && owner.keySet().stream().map(asker::get).anyMatch(it -> it != null && it.mac() != null);
    }
  }

  private final HostEvidence.Reader hosts;
  private final List<Inquiry> open = new ArrayList<>();

  SecondOpinions(HostEvidence evidence) {
    hosts = evidence.newReader();
  }

  /** Begins the probes for a question. */
  void asked(
      MemberId from,
      PeerMessage.SilenceQuestion question,
      DescribedHost owner,
      DescribedHost asker,
      ShortTimers timers,
      long nowNanos) {
    if (open.size() < OPEN_MAX) {
      var pace = new ProbeOrder.Pace(timers.gapNanos(), timers.gapNanos());
      open.add(
          new Inquiry(
              from, question, owner.probes(pace), asker.probes(pace), nowNanos + VALID_NANOS));
    }
  }

  /** Sends the confirmations that are due, and has the hosts of the open questions probed. */
  void advance(long nowNanos, StepEffects out) {
    if (open.isEmpty()) {
      return;
    }
    open.removeIf(it -> it.isRefuted() || Instants.hasCome(it.endNanos, nowNanos));
    List<WatchedHost> watched = new ArrayList<>();
    for (Inquiry each : List.copyOf(open)) {
      if (each.isConfirmed()) {
        open.remove(each);
        out.send(
            new Effect.Send(
                each.from,
                new PeerMessage.SilenceConfirmed(each.question.number(), each.question.owner())));
      } else {
        // In this order, a pause that ends between the two probes confirms nothing.
        watched.addAll(each.asker.values());
        watched.addAll(each.owner.values());
      }
    }
    hosts.follow(watched, out::send);
  }

  long deadlineNanos() {
    return open.isEmpty() ? Instants.NEVER : open.getFirst().endNanos;
  }
}
