package dev.starling.core.absence.primary.probe;

import dev.starling.core.Event;
import dev.starling.core.absence.primary.protocol.Facts.Witness;
import dev.starling.core.step.OwnLinks;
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
 * n2 is promoted. So the link keeps its last addresses, and goes on counting in a tie.
 *
 * <p>A witness that is gone for good would block every tie. It is therefore <i>excused</i> after 3
 * s of silence, but only while this host has a quorum, so that the peers learn of it. See {@code
 * PrimaryHostProbesTest.aSilentWitnessIsExcusedOnlyWhileThePeersAreThere}.
 */
final class TieLink {
  /** A reply counts this long. */
  private static final long FRESH_NANOS = 300_000_000L;

  /**
   * A gap this long, and of this many probes, is a break. A VRRP router takes 3 s to replace
   * another by default. A much shorter limit would take a busy host for one that is cut off.
   */
  private static final long BREAK_NANOS = 1_000_000_000L;

  private static final int BREAK_PROBES = 6;

  /** A witness that is silent this long while the peers are there is left out of later ties. */
  private static final long EXCUSE_NANOS = 3_000_000_000L;

  final String name;
  private final OwnLinks own;
  boolean present = true;

  /** A tunnel has no MAC address, and no ARP. */
  boolean hasMac = true;

  private List<LinkAddress> addresses = List.of();

  /** Whether the witness counts in a tie. */
  private boolean witnessed;

  private long excusedNanos = Instants.NEVER;

  private long begunNanos;

  /** The arrival of the reply after which {@link #misses} are counted. */
  private long countedFromNanos = Instants.NEVER;

  private int misses;

  TieLink(String name, OwnLinks own) {
    this.own = own;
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
    witnessed |= starting && !next.witnesses().isEmpty();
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
    return own.witnesses(name);
  }

  List<ServiceIp> ips() {
    return addresses.stream().map(LinkAddress::ip).toList();
  }

  boolean isNeighbour(ServiceIp ip) {
    return addresses.stream().anyMatch(it -> it.subnet().contains(ip));
  }

  /** Forgets earlier replies, which do not show who is cut off now. */
  void beginProbes(long nowNanos) {
    begunNanos = nowNanos;
    misses = 0;
  }

  /** Returns when the last reply since {@link #beginProbes} arrived, or {@link Instants#NEVER}. */
  private long heardNanos() {
    OwnLinks.Reply reply = own.lastReply(name);
    return reply == null || reply.nanos() - begunNanos < 0 ? Instants.NEVER : reply.nanos();
  }

  /** Returns how many probes have been sent since the last reply was read. */
  private int misses() {
    return heardNanos() == countedFromNanos ? misses : 0;
  }

  /** Probes the witnesses, unless they have just answered a probe of another part. */
  void probe(long nowNanos, StepEffects out) {
    long heardNanos = heardNanos();
    if (heardNanos == Instants.NEVER || nowNanos - heardNanos >= PrimaryHostProbes.TICK_NANOS) {
      misses = Math.min(misses() + 1, BREAK_PROBES + 1);
      countedFromNanos = heardNanos;
      own.ask(name, out);
    }
  }

  Witness witness(long nowNanos) {
    long heardNanos = heardNanos();
    long gapNanos = nowNanos - (heardNanos == Instants.NEVER ? begunNanos : heardNanos);
    if (gapNanos >= BREAK_NANOS && misses() > BREAK_PROBES) {
      return Witness.SILENT;
    }
    return heardNanos != Instants.NEVER && gapNanos <= FRESH_NANOS ? Witness.ANSWERS : Witness.LATE;
  }
}
