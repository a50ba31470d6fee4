package dev.starling.core.cluster;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.LinkState;
import dev.starling.core.Plan;
import dev.starling.core.cluster.WeakEvidence.Phase;
import dev.starling.core.step.OwnLinks;
import dev.starling.core.step.links.LinkPolicy;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Looks for another machine that answers on each link whose witness is silent, and derives the
 * {@link WeakEvidence}.
 *
 * <p>A speaker that is alone may serve only while its <i>witness</i>, usually the router, shows
 * that its link works. Suppose that n1 and the router fail together. The standby n2 then hears
 * neither, and without this class it would stay silent, although the clients on its segment could
 * reach it. So n2 probes machines that it has seen on the link. If one replies, n2 may claim
 * provisionally. {@code LoneSpeakerSimTest.theStandbyServesWhenTheRouterLeavesWithTheOwner} shows
 * that.
 *
 * <p>Only a reply counts, because a client's broadcast would prove only that n2 receives. A search
 * advances with each <i>round</i> of witness probes and not with time, so a pause of this process
 * is no silence.
 */
final class NeighbourMonitor {
  private static final int ROUNDS_PER_PROBE = 3;

  /** A reply is valid until three probes in a row have had none. */
  private static final int VALID_ROUNDS = 3 * ROUNDS_PER_PROBE + 1;

  /** As long as the head start after any other reconnection: 1.5 s. */
  private static final int HEAD_START_ROUNDS = 15;

  /** A released address stays on its card for 1.5 s, and a peer then probes twice for it. */
  private static final int LASTING_ROUNDS = 30;

  /** How long a phase {@code ENDING} or {@code REVOKED} lasts: a head start, or a merge. */
  private static final long END_NANOS = 1_500_000_000L;

  /**
   * The search on one link. It probes the last machine that has replied, or else several others.
   */
  private static final class Search {
    final LinkState link;
    Event.@Nullable ProbeAnswered reply;
    int untilProbe;
    int silentRounds = VALID_ROUNDS;
    int answeredRounds;

    Search(LinkState link) {
      this.link = link;
    }

    /* A reply counts from the next round on, so a witness that returns with it comes first. */
    void round(List<Effect> effects) {
      boolean valid = silentRounds < VALID_ROUNDS;
      answeredRounds = valid ? Math.min(answeredRounds + 1, LASTING_ROUNDS) : 0;
      if (untilProbe == 0) {
        untilProbe = ROUNDS_PER_PROBE;
        if (valid && reply != null) {
          effects.add(OwnLinks.probe(link.name(), reply.target(), reply.mac()));
        }
        if (silentRounds >= ROUNDS_PER_PROBE) {
          effects.add(OwnLinks.askNeighbours(link.name()));
        }
      }
      untilProbe--;
      silentRounds += valid ? 1 : 0;
    }
  }

  private final SortedMap<String, Search> searches = new TreeMap<>();
  private SortedSet<ServiceIp> ips = Collections.emptySortedSet();
  private Set<InetAddress> speakers = Set.of();
  private WeakEvidence evidence = WeakEvidence.NONE;
  private long endNanos = Instants.NEVER;
  private long pausedUntilNanos = Instants.NEVER;

  /** Finds the IPs for which a neighbour's reply is enough. */
  void plan(Plan plan, LinkPolicy policy) {
    speakers = policy.speakers();
    ips =
        plan.services().stream()
            .filter(policy::toleratesTwoOwners)
            .flatMap(it -> it.ips().stream())
            .collect(Collectors.toCollection(TreeSet::new));
    evidence = new WeakEvidence(evidence.phase(), evidence.links(), ips, evidence.lasting());
  }

  /** Takes a neighbour's reply. That of a peer's host is left to the link checks. */
  void answered(Event.ProbeAnswered reply) {
    Search search = searches.get(reply.link());
    if (search != null && !speakers.contains(reply.target().address())) {
      search.reply = reply;
      search.silentRounds = 0;
    }
  }

  /**
   * A peer's speaker runs, so the provisional claims are void. A merge will follow, and decide on
   * better evidence.
   */
  void peerHeard(long nowNanos) {
    searches.clear();
    pausedUntilNanos = nowNanos + END_NANOS;
    if (evidence.phase() != Phase.NONE && evidence.phase() != Phase.REVOKED) {
      endNanos = pausedUntilNanos;
      enter(Phase.REVOKED, Collections.emptySortedSet(), /* lasting= */ false);
    }
  }

  /**
   * Returns the probes that are due.
   *
   * @param doubtful the links whose witness has missed a probe
   * @param probed the links whose witnesses are probed in this step
   */
  List<Effect> search(List<LinkState> doubtful, List<String> probed, long nowNanos) {
    searches
        .values()
        .removeIf(
            search ->
                doubtful.stream()
                    .noneMatch(
                        it ->
                            it.name().equals(search.link.name())
                                && !it.isOtherWireThan(search.link)));
    List<Effect> effects = new ArrayList<>();
    boolean paused = pausedUntilNanos != Instants.NEVER && pausedUntilNanos - nowNanos > 0;
    for (LinkState link : doubtful) {
      if (probed.contains(link.name()) && !ips.isEmpty() && !paused) {
        searches.computeIfAbsent(link.name(), _ -> new Search(link)).round(effects);
      }
    }
    return effects;
  }

  /**
   * Updates the evidence. It needs no deadline, because a lone speaker has a step in each round.
   *
   * @param unproven tests for the links that have no better evidence
   */
  void judge(boolean alone, Predicate<LinkState> unproven, long nowNanos) {
    SortedSet<String> links = new TreeSet<>();
    int rounds = 0;
    for (Search search : searches.values()) {
      if (alone && unproven.test(search.link) && !ips.isEmpty() && search.answeredRounds > 0) {
        links.add(search.link.name());
        rounds = Math.max(rounds, search.answeredRounds);
      }
    }
    Phase phase = evidence.phase();
    if (!links.isEmpty()) {
      phase = rounds < HEAD_START_ROUNDS ? Phase.HEAD_START : Phase.SERVING;
    } else if (alone && !evidence.links().isEmpty()) {
      phase = Phase.ENDING;
      endNanos = nowNanos + END_NANOS;
    } else if (!alone || Instants.hasCome(endNanos, nowNanos)) {
      phase = Phase.NONE;
    }
    enter(phase, links, rounds == LASTING_ROUNDS);
  }

  private void enter(Phase phase, SortedSet<String> links, boolean lasting) {
    if (phase != evidence.phase()
        || !links.equals(evidence.links())
        || lasting != evidence.lasting()) {
      evidence = new WeakEvidence(phase, links, ips, lasting);
    }
  }

  WeakEvidence evidence() {
    return evidence;
  }
}
