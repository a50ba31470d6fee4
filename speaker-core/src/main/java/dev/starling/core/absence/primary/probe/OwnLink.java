package dev.starling.core.absence.primary.probe;

import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.absence.primary.protocol.Facts.Witness;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.links.LinkAddress;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import java.util.List;

/**
 * One link of this host, and whether its <i>witnesses</i>, usually the routers, still answer.
 *
 * <p>When a pair splits, a host may be or become the primary only while its witnesses answer
 * without a break. Suppose that n1's cable is pulled. The link loses its addresses and routes, and
 * so its witness. If n1 then counted as a host without a witness, it would stay the primary while
 * n2 is promoted. So the link keeps its last addresses and witnesses.
 *
 * <p>A witness that is gone for good would block every tie. It is therefore <i>excused</i> after 3
 * s of silence, but only while this host has a quorum, so that the peers learn of it. See {@code
 * PrimaryHostProbesTest.aSilentWitnessIsExcusedOnlyWhileThePeersAreThere}.
 */
final class OwnLink {
  /** A reply counts this long. */
  private static final long FRESH_NANOS = 300_000_000L;

  /**
   * A gap this long, and of this many probes, is a break. A VRRP router takes 3 s to replace
   * another by default. A much shorter limit would take a busy host for one that is cut off.
   */
  private static final long BREAK_NANOS = 1_000_000_000L;

  private static final int BREAK_PROBES = 6;
  private static final int WITNESSES_MAX = 4;

  /** A witness that is silent this long while the peers are there is left out of later ties. */
  private static final long EXCUSE_NANOS = 3_000_000_000L;

  final String name;
  boolean present = true;
  private List<LinkAddress> addresses = List.of();
  private List<ServiceIp> witnesses = List.of();

  /** Whether the witness counts in a tie. */
  private boolean witnessed;

  private long excusedNanos = Instants.NEVER;

  private long heardNanos;
  private boolean heard;
  private int misses;

  OwnLink(String name) {
    this.name = name;
  }

  /**
   * Takes the link's settings.
   *
   * @param starting whether the speaker has never had a quorum, and so trusts each new witness
   */
  void configure(Event.LinkAddressed next, boolean starting) {
    List<LinkAddress> global = next.addresses().stream().filter(it -> !it.isLinkLocal()).toList();
    addresses = global.isEmpty() ? addresses : global;
    if (!next.witnesses().isEmpty()) {
      witnessed |= starting;
      witnesses = next.witnesses().stream().limit(WITNESSES_MAX).toList();
    }
  }

  /** Decides, while the speaker has a quorum, whether the witness counts in the next tie. */
  void review(boolean answers, long nowNanos) {
    excusedNanos =
        answers || !witnessed
            ? Instants.NEVER
            : Instants.earlier(excusedNanos, nowNanos + EXCUSE_NANOS);
    witnessed = answers || (witnessed && !Instants.hasCome(excusedNanos, nowNanos));
  }

  /** Ends a {@link #review}, because the quorum is lost. */
  void keep() {
    excusedNanos = Instants.NEVER;
  }

  boolean isWitnessed() {
    return witnessed && !addresses.isEmpty();
  }

  /** A link that has vanished still counts in a tie, until its witness has been excused. */
  boolean isForgotten() {
    return !present && !isWitnessed();
  }

  List<ServiceIp> witnesses() {
    return witnesses;
  }

  List<ServiceIp> ips() {
    return addresses.stream().map(LinkAddress::ip).toList();
  }

  boolean isNeighbour(ServiceIp ip) {
    return addresses.stream().anyMatch(it -> it.subnet().contains(ip));
  }

  /** Forgets earlier replies, which do not show who is cut off now. */
  void beginProbes(long nowNanos) {
    heardNanos = nowNanos;
    heard = false;
    misses = 0;
  }

  void heard(long arrivedNanos) {
    if (arrivedNanos - heardNanos >= 0) {
      heardNanos = arrivedNanos;
      heard = true;
      misses = 0;
    }
  }

  /** Probes the witnesses, unless they have just answered a probe of another part. */
  void probe(long nowNanos, StepEffects out) {
    if (!heard || nowNanos - heardNanos >= PrimaryHostProbes.TICK_NANOS) {
      misses = Math.min(misses + 1, BREAK_PROBES + 1);
      witnesses.forEach(witness -> out.send(new Effect.ProbeLink(name, witness, null)));
    }
  }

  Witness witness(long nowNanos) {
    long gapNanos = nowNanos - heardNanos;
    if (gapNanos >= BREAK_NANOS && misses > BREAK_PROBES) {
      return Witness.SILENT;
    }
    return heard && gapNanos <= FRESH_NANOS ? Witness.ANSWERS : Witness.LATE;
  }
}
