package dev.starling.core.absence.early;

import dev.starling.arpndp.responder.TokenBucket;
import dev.starling.core.Effect;
import dev.starling.core.PeerMessage;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.cluster.nodes.DescribedHost;
import dev.starling.core.cluster.nodes.NodeRecords;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.hosts.HostEvidence;
import dev.starling.core.step.time.ShortTimers;
import dev.starling.membership.MemberId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Keeps an {@link OwnerWatch} for each owner that this node would succeed, and asks for opinions.
 */
final class OwnerWatches {
  /** Each watch costs a probe in each interval. Further owners fail over at the default speed. */
  private static final int WATCHED_MAX = 8;

  private final StepContext step;
  private final MemberTable members;
  private final NodeRecords nodes;
  private final Predicate<String> takesPart;
  private final HostEvidence.Reader hosts;

  /** On a network that loses frames, each lost probe would cost a question. */
  private final TokenBucket questionRate = new TokenBucket(20, WATCHED_MAX);

  private SortedMap<String, OwnerWatch> byNode = new TreeMap<>();
  private long lastQuestion;

  /** {@code takesPart} tests whether a peer answers questions, and takes its IPs back. */
  OwnerWatches(
      StepContext step, MemberTable members, NodeRecords nodes, Predicate<String> takesPart) {
    this.step = step;
    this.members = members;
    this.nodes = nodes;
    this.takesPart = takesPart;
    hosts = step.hosts().newReader();
  }

  Collection<OwnerWatch> all() {
    return byNode.values();
  }

  /**
   * Watches these owners from now on.
   *
   * @param owners the most important one first
   * @param claimed the owners whose IPs this node has claimed; their watches go on unchanged
   */
  void follow(List<String> owners, Set<String> claimed, ShortTimers timers, StepEffects out) {
    SortedMap<String, OwnerWatch> next = new TreeMap<>(byNode);
    next.keySet().retainAll(claimed);
    SortedMap<String, MemberId> partners = partners();
    for (String node : owners) {
      MemberId member = partners.get(node);
      DescribedHost host = nodes.host(node);
      OwnerWatch known = byNode.get(node);
      if (member != null && host != null && next.size() < WATCHED_MAX) {
        boolean same = known != null && known.member.equals(member) && known.host.equals(host);
        next.putIfAbsent(node, same ? known : new OwnerWatch(member, host, timers));
      }
    }
    SortedMap<String, OwnerWatch> before = byNode;
    byNode = next;
    next.forEach(
        (node, watch) -> {
          if (before.get(node) != watch) {
            drill(watch, out);
          }
        });
    hosts.follow(all().stream().flatMap(it -> it.probes.values().stream()).toList(), out::send);
  }

  /**
   * Asks once about an owner that is alive. An observer's first probe takes milliseconds longer,
   * because it opens a socket and loads classes. No silence has a question with this number.
   */
  private void drill(OwnerWatch watch, StepEffects out) {
    var question = new PeerMessage.SilenceQuestion(0, watch.member);
    observersOf(watch.member).stream()
        .findFirst()
        .ifPresent(observer -> out.send(new Effect.Send(observer, question)));
  }

  private SortedMap<String, MemberId> partners() {
    SortedMap<String, MemberId> partners = new TreeMap<>();
    for (MemberId member : members.others()) {
      String node = members.nameOf(member);
      if (takesPart.test(node) && members.descriptionOf(member).settled()) {
        partners.put(node, member);
      }
    }
    return partners;
  }

  /** Asks for a second opinion on a silent owner if that is due, and reads the witness's. */
  void seekOpinion(OwnerWatch watch, long nowNanos, StepEffects out) {
    boolean pair = members.others().size() == 1;
    if (pair) {
      watch.hearWitnesses(step.ownLinks(), nowNanos);
    }
    if (!watch.needsOpinion() || !questionRate.take(nowNanos)) {
      return;
    }
    List<MemberId> observers = observersOf(watch.member);
    var question = new PeerMessage.SilenceQuestion(++lastQuestion, watch.member);
    if (pair) {
      watch.probes.keySet().forEach(link -> step.ownLinks().ask(link, out));
    } else if (!observers.isEmpty()) {
      out.send(new Effect.Send(observers.get(watch.questions() % observers.size()), question));
    }
    watch.asked(question.number(), nowNanos);
  }

  private List<MemberId> observersOf(MemberId owner) {
    return partners().values().stream()
        .filter(it -> !it.equals(owner) && !nodes.speaker(it).isSilent())
        .toList();
  }

  void confirmed(PeerMessage.SilenceConfirmed opinion, long nowNanos) {
    for (OwnerWatch watch : all()) {
      if (watch.member.equals(opinion.owner())) {
        watch.confirmed(opinion.number(), nowNanos);
      }
    }
  }
}
