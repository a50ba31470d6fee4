package dev.starling.core.absence.primary.probe;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.absence.primary.edge.PrimaryRequest.Echo;
import dev.starling.core.absence.primary.edge.PrimaryRequest.OnLink;
import dev.starling.core.absence.primary.edge.PrimaryRequest.Via;
import dev.starling.core.step.hosts.ProbeOrder;
import dev.starling.core.step.hosts.ProbeTarget;
import dev.starling.core.step.hosts.WatchedHost;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Listens for one peer's host, and measures how long it has been silent.
 *
 * <p>Suppose that the primary n1 leaves the view. Its speaker may hang, or only the path of the
 * heartbeats may be broken, while its database accepts writes. If n2 went by the view, there would
 * be two primaries. So n2 probes each of n1's cards, and is promoted only after none has answered
 * for the whole delay ({@code PrimarySimTest.aHostThatAnswersKeepsItsPrimaryWithoutASpeaker}).
 *
 * <p>n1's kernel answers echoes and ARP even if its speaker hangs, and its speaker sends echoes
 * while it misses n2. A reply to an echo also shows that n1 hears this host ({@link #hearsUs}), by
 * which a primary knows that its standby is not counting silence.
 */
public final class PrimaryHostProbe {
  /** A reply shows for this long that the peer hears this host. One lost echo fits in. */
  private static final long HEARS_NANOS = 550_000_000L;

  private static final long ANSWERS_NANOS = 1_000_000_000L;

  /** A card behind a router counts as reachable until it has missed this many tests. */
  private static final int MISSES_MAX = 3;

  private static final ProbeOrder.Pace PACE = new ProbeOrder.Pace(200_000_000L, 200_000_000L);

  /** The part of a silence that no miss covers: the echoes go first, and a probe needs its time. */
  private static final long UNPROBED_NANOS = 1_000_000_000L;

  private final TieLinks links;
  private @Nullable ServiceIp address;
  private @Nullable List<ProbedCard> cards;
  private Set<MacAddress> macs = Set.of();
  private final Map<ServiceIp, Integer> misses = new HashMap<>();

  private Map<ProbeTarget, WatchedHost> watched = Map.of();
  private long hostSinceNanos;
  private long speakerSinceNanos;
  private long answersUntilNanos;
  private long hearsUntilNanos;

  PrimaryHostProbe(TieLinks links, long nowNanos) {
    this.links = links;
    answersUntilNanos = nowNanos;
    hearsUntilNanos = nowNanos;
    restart(nowNanos);
  }

  /** Sets the address of the peer's speaker in this host's settings, if they still list it. */
  void locate(@Nullable ServiceIp configured) {
    address = configured == null ? address : configured;
  }

  /** Takes what the peer has declared as a member. */
  public void declare(List<ProbedCard> declared, Set<MacAddress> itsMacs) {
    cards = declared.stream().filter(card -> !links.isAmbiguous(card.ip())).toList();
    macs = itsMacs;
    misses.keySet().retainAll(targets());
  }

  private Set<ServiceIp> targets() {
    Set<ServiceIp> targets = new TreeSet<>();
    Objects.requireNonNullElse(cards, List.<ProbedCard>of())
        .forEach(card -> targets.add(card.ip()));
    if (address != null) {
      targets.add(address);
    }
    return targets;
  }

  /** Begins the silence again, because the peer is a member or this host could not hear it. */
  void restart(long nowNanos) {
    hostSinceNanos = nowNanos;
    speakerSinceNanos = nowNanos;
  }

  /** Leaves out of the silence a time in which this speaker has not run. */
  void skip(long pausedNanos, long nowNanos) {
    hostSinceNanos = Instants.earlier(hostSinceNanos + pausedNanos, nowNanos);
    speakerSinceNanos = Instants.earlier(speakerSinceNanos + pausedNanos, nowNanos);
  }

  boolean has(ServiceIp ip) {
    return targets().contains(ip);
  }

  void speakerHeard(long nowNanos) {
    speakerSinceNanos = nowNanos;
    hostHeard(nowNanos);
  }

  private void hostHeard(long nowNanos) {
    hostSinceNanos = nowNanos;
    answersUntilNanos = nowNanos + ANSWERS_NANOS;
  }

  void replied(ServiceIp from, long sentNanos, long nowNanos) {
    misses.put(from, 0);
    if (nowNanos - sentNanos >= 0 && nowNanos - sentNanos < ANSWERS_NANOS) {
      hearsUntilNanos = Instants.later(hearsUntilNanos, sentNanos + HEARS_NANOS);
      hostHeard(nowNanos);
    }
  }

  /** Takes the results of the probes by ARP and NDP. */
  void probed(long nowNanos) {
    if (watched.values().stream().anyMatch(WatchedHost::hasJustReplied)) {
      hostHeard(nowNanos);
    }
  }

  /**
   * Returns the addresses to probe by ARP or NDP. A missing host needs that if no echo returns,
   * because its firewall may drop them.
   */
  Collection<WatchedHost> watch(boolean missing, long nowNanos) {
    Map<ProbeTarget, WatchedHost> next = new LinkedHashMap<>();
    for (ServiceIp ip : missing && !hearsUs(nowNanos) ? targets() : Set.<ServiceIp>of()) {
      TieLink link = links.linkTo(ip);
      if (link != null && link.hasMac) {
        var target = new ProbeTarget.OnLink(link.name, ip, macs, ProbeTarget.Proof.ANY_CARD);
        next.put(target, watched.getOrDefault(target, new WatchedHost(target, PACE)));
      }
    }
    watched = next;
    return next.values();
  }

  /** Sends echoes to each address. If none returns, it also tries the way through the witness. */
  void probe(List<Long> messages, long nowNanos, List<Echo> echoes) {
    for (ServiceIp target : targets()) {
      messages.forEach(message -> echoes.add(new Echo(target, null, message, nowNanos)));
      TieLink link = hearsUs(nowNanos) ? null : links.linkTo(target);
      if (link != null) {
        for (ServiceIp witness : link.witnesses()) {
          if (witness.isIpv6() == target.isIpv6()) {
            messages.forEach(
                message -> echoes.add(new Echo(target, new Via(witness), message, nowNanos)));
          }
        }
      }
    }
  }

  /**
   * Sends notices past the routing table. Suppose that the primary n1 has lost the route of its
   * link, and has demoted itself. Its kernel still answers ARP, so n2 waits for a notice, which no
   * ordinary echo could carry.
   */
  void notifyOnLink(List<Long> notices, long nowNanos, List<Echo> echoes) {
    for (ServiceIp target : hearsUs(nowNanos) ? Set.<ServiceIp>of() : targets()) {
      for (OnLink way : links.waysTo(target, macs)) {
        notices.forEach(notice -> echoes.add(new Echo(target, way, notice, nowNanos)));
      }
    }
  }

  /** Tests the cards behind a router. A firewall there would make a living host look silent. */
  void test(long message, long nowNanos, List<Echo> echoes) {
    for (ProbedCard card : Objects.requireNonNullElse(cards, List.<ProbedCard>of())) {
      if (links.linkTo(card.ip()) == null) {
        misses.compute(
            card.ip(), (_, it) -> it == null ? MISSES_MAX : Math.min(it + 1, MISSES_MAX));
        echoes.add(new Echo(card.ip(), null, message, nowNanos));
      }
    }
  }

  private boolean isReachable(ProbedCard card) {
    return links.linkTo(card.ip()) != null
        || misses.getOrDefault(card.ip(), MISSES_MAX) < MISSES_MAX;
  }

  boolean areAllCardsReachable() {
    return cards == null || cards.stream().allMatch(this::isReachable);
  }

  /**
   * Whether the peer's silence proves anything in a tie: this host must be able to hear it wherever
   * it has a witness. If the only path leads through routers, a split between them leaves each host
   * with its witness, and looks just like the peer's death.
   */
  public boolean isObservable() {
    if (cards == null) {
      return true;
    }
    List<ProbedCard> witnessed = cards.stream().filter(ProbedCard::witnessed).toList();
    return !witnessed.isEmpty()
        && witnessed.stream().allMatch(this::isReachable)
        && (cards.stream().filter(this::isReachable).count() > 1
            || links.linkTo(witnessed.getFirst().ip()) != null);
  }

  public boolean hearsUs(long nowNanos) {
    return !Instants.hasCome(hearsUntilNanos, nowNanos);
  }

  /** Whether the host has answered within the last second. */
  public boolean answers(long nowNanos) {
    return !Instants.hasCome(answersUntilNanos, nowNanos);
  }

  /**
   * Returns how long the host has been silent, as far as missed probes prove that. If this speaker
   * cannot send them, a host whose firewall drops the echoes would only seem dead.
   */
  public long hostSilentNanos(long nowNanos) {
    long silentNanos = nowNanos - hostSinceNanos;
    for (WatchedHost card : watched.values()) {
      silentNanos = Math.min(silentNanos, UNPROBED_NANOS + card.misses() * PACE.waitNanos());
    }
    return silentNanos;
  }

  public long speakerSilentNanos(long nowNanos) {
    return nowNanos - speakerSinceNanos;
  }
}
