package dev.starling.arpndp.responder;

import dev.starling.arpndp.wire.ArpPacket;
import dev.starling.arpndp.wire.Ethernet;
import dev.starling.arpndp.wire.Icmpv6;
import dev.starling.arpndp.wire.MacAddress;
import dev.starling.arpndp.wire.Malformed;
import dev.starling.arpndp.wire.NdpOption;
import dev.starling.arpndp.wire.NeighborAdvertisement;
import dev.starling.arpndp.wire.NeighborSolicitation;
import dev.starling.arpndp.wire.Octets;
import java.net.InetAddress;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers ARP requests and neighbour solicitations on one link. {@link #respond} is the hot path:
 * one thread at a time calls it, and it answers without locking, blocking or allocating. Any thread
 * may publish a new table, which applies from the next frame on.
 *
 * <p>The first failing check gives the drop reason. The order is: format, own frame, foreign claim,
 * operation, sender, ownership, permit and rate limit. So only an otherwise answerable frame counts
 * as {@link FrameDropReason#NO_PERMIT} or {@link FrameDropReason#RATE_LIMITED}.
 */
public final class Responder {
  /** Bytes that the buffer for answers must hold. */
  public static final int LONGEST_ANSWER = ReplyFrames.LONGEST;

  private static final int ANSWERS_PER_SECOND = 20_000;
  private static final int ANSWER_BURST = 2_000;
  private static final int ARP_BROADCAST = 0xffff_ffff;

  private final LongSupplier clock;
  private final LongSupplier leaseUntilNanos;
  private final TokenBucket limit;
  private final Counters counters = new Counters();
  private final RadarGate radar;
  private final UnansweredRequests unanswered = new UnansweredRequests();
  private final RepeatedSolicitations repeats = new RepeatedSolicitations();
  private final RecentAskers askers = new RecentAskers();
  private final byte[] captureScratch = new byte[UnansweredRequests.KEPT_BYTES];

  private final LinkProbeReplies replies;
  private volatile AnswerTable published = AnswerTable.EMPTY;

  /** The end of the permit for the frame that the capture thread handles. */
  private long frameLeaseNanos;

  private volatile boolean lapsed;
  private volatile Deferral deferral = Deferral.NONE;
  private volatile long[] bondPorts = {};

  /**
   * A responder that answers nothing until a table is published.
   *
   * @param clock the time, in nanoseconds, to compare the permit with
   * @param leaseUntilNanos until when we may answer; {@link Long#MAX_VALUE} for ever
   * @param limit bounds the answers, see {@link #answerLimit}
   */
  public Responder(
      LongSupplier clock, LongSupplier leaseUntilNanos, Radar radar, TokenBucket limit) {
    this.clock = clock;
    this.leaseUntilNanos = leaseUntilNanos;
    this.limit = limit;
    this.radar = new RadarGate(radar);
    replies = new LinkProbeReplies(radar, clock);
  }

  /** The default limit, far above normal load: 20,000 answers a second, in bursts of 2,000. */
  public static TokenBucket answerLimit() {
    return new TokenBucket(ANSWERS_PER_SECOND, ANSWER_BURST);
  }

  /** Replaces the table, with effect from the next frame. */
  public void publish(AnswerTable table) {
    published = table;
  }

  /**
   * Answers the requests of the last second for the IPs that the published table holds for other
   * hosts, and those that have just lacked the permit: each once, and only with the permit. They
   * stay counted as dropped. Any thread may call it.
   *
   * @param sender takes a buffer, which it must not keep, and the length of the reply
   */
  public void answerRecent(ObjIntConsumer<byte[]> sender) {
    byte[] scratch = new byte[UnansweredRequests.KEPT_BYTES];
    byte[] out = new byte[LONGEST_ANSWER];
    for (int position = 0; position < UnansweredRequests.CAPACITY; position++) {
      int length = answerLate(position, scratch, out);
      if (length > 0) {
        sender.accept(out, length);
      }
    }
  }

  /** Whether a request has lacked only the permit, and that has returned; true once. */
  public boolean pollEndedLapse() {
    if (!lapsed || !isLeased(leaseUntilNanos.getAsLong(), clock.getAsLong())) {
      return false;
    }
    lapsed = false;
    return true;
  }

  /** Reports the next few replies from {@code neighbour} to the {@link Radar}. */
  public void expectReply(InetAddress neighbour) {
    replies.expect(neighbour);
  }

  /**
   * Passes on a few of the machines that have sent a request, other ones with each call. None is a
   * witness or has a service IP. For one thread.
   */
  public void nextAskers(BiConsumer<InetAddress, MacAddress> probe) {
    askers.nextTurn(probe);
  }

  /** Adds a neighbour that the kernel has resolved to those of {@link #nextAskers}. */
  public void addNeighbour(InetAddress address, MacAddress mac) {
    if (mac.isUnicast() && !published.names(address)) {
      askers.addKnown(address, mac);
    }
  }

  /**
   * Begins or ends a survey, which lasts a second at most. Meanwhile a reply to this link about an
   * owned IP goes to {@link Radar#probeAnswered}, and is no claim.
   */
  public void surveying(boolean begins) {
    replies.surveying(begins);
  }

  /** Sets which probes of peers go unanswered, with effect from the next frame. */
  public void defer(Deferral next) {
    deferral = next;
  }

  /** Counts these MAC addresses as the link's own: balance-alb writes them into its ARP replies. */
  public void bondPorts(Set<MacAddress> macs) {
    bondPorts = macs.stream().mapToLong(MacAddress::value).toArray();
  }

  private boolean isOwn(AnswerTable table, long mac) {
    for (long port : bondPorts) {
      if (port == mac) {
        return true;
      }
    }
    return mac == table.macValue();
  }

  public Counters counters() {
    return counters;
  }

  /**
   * Handles the first {@code length} bytes of {@code frame}, and writes the answer.
   *
   * @param out at least {@link #LONGEST_ANSWER} bytes
   * @return the answer's length, above 0; or a drop reason, see {@link FrameDropReason#ofVerdict}
   */
  public int respond(byte[] frame, int length, byte[] out) {
    // In this order: a permit that returns after a pause is valid only with the latest table.
    frameLeaseNanos = leaseUntilNanos.getAsLong();
    int verdict = judge(published, frame, Math.min(length, frame.length), out);
    if (verdict < 0) {
      counters.countDrop(FrameDropReason.ofVerdict(verdict));
    }
    return verdict;
  }

  private int judge(AnswerTable table, byte[] frame, int length, byte[] out) {
    Malformed fault = Ethernet.faultOf(frame, length);
    if (fault != null) {
      return FrameDropReason.of(fault).verdict();
    }
    if (isOwn(table, Octets.u48(frame, Ethernet.SOURCE))) {
      return FrameDropReason.OWN_FRAME.verdict();
    }
    int at = Ethernet.payloadOffset(frame);
    return switch (Ethernet.typeAt(frame, at)) {
      case Ethernet.ARP -> judgeArp(table, frame, length, out);
      case Ethernet.IPV6 ->
          switch (Icmpv6.typeAt(frame, length, at)) {
            case NeighborSolicitation.TYPE -> judgeSolicitation(table, frame, length, out);
            case NeighborAdvertisement.TYPE -> judgeAdvertisement(table, frame, length);
            default -> judgeOtherIpv6(frame, length);
          };
      default -> FrameDropReason.OTHER_PROTOCOL.verdict();
    };
  }

  private static int judgeOtherIpv6(byte[] frame, int length) {
    Malformed fault = NeighborSolicitation.faultOf(frame, length);
    if (fault == Malformed.FRAGMENT || fault == Malformed.TOO_SHORT) {
      return FrameDropReason.of(fault).verdict();
    }
    return FrameDropReason.OTHER_PROTOCOL.verdict();
  }

  private int judgeArp(AnswerTable table, byte[] frame, int length, byte[] out) {
    Malformed fault = ArpPacket.faultOf(frame, length);
    if (fault != null) {
      return FrameDropReason.of(fault).verdict();
    }
    int at = Ethernet.payloadOffset(frame);
    long senderMac = Octets.u48(frame, at + ArpPacket.SENDER_MAC);
    if (isOwn(table, senderMac)) {
      return FrameDropReason.OWN_FRAME.verdict();
    }
    int senderIp = Octets.i32(frame, at + ArpPacket.SENDER_IP);
    int targetIp = Octets.i32(frame, at + ArpPacket.TARGET_IP);
    int sender = table.find(senderIp);
    boolean asks = Octets.u16(frame, at + ArpPacket.OPERATION) == 1;
    boolean states = !asks || senderIp == targetIp;
    Statement statement = states ? statement(table, frame, !asks) : Statement.NONE;
    observe(table, sender, senderMac, statement);
    if (statement == Statement.TO_US) {
      replies.arpReply(senderIp, senderMac);
    }
    if ((states && table.isService(sender)) || table.isOwned(sender)) {
      return FrameDropReason.FOREIGN_CLAIM.verdict();
    }
    if (!asks) {
      return FrameDropReason.NOT_A_QUESTION.verdict();
    }
    int target = table.find(targetIp);
    FrameDropReason reason = arpSenderFault(table, frame, senderMac, senderIp);
    if (reason == null && !isHost(targetIp)) {
      reason = FrameDropReason.BAD_TARGET_IP;
    }
    if (reason == null) {
      if (senderIp != 0 && sender == AddressIndex.ABSENT) {
        askers.add(senderMac, senderIp);
      }
      if (deferral.ignoresArp(senderMac, senderIp, targetIp)) {
        return FrameDropReason.NOT_OWNED.verdict();
      }
      reason = refusal(table, target, senderMac);
    }
    if (reason != null) {
      return refuse(reason, frame, out);
    }
    counters.countAnswer(senderIp == 0 ? AnswerKind.ARP_PROBE : AnswerKind.ARP_REQUEST);
    return ReplyFrames.arpReply(frame, at, table.macValue(), table.macOf(target), out);
  }

  private @Nullable FrameDropReason arpSenderFault(
      AnswerTable table, byte[] frame, long senderMac, int senderIp) {
    if (isForAnother(table, frame)) {
      return FrameDropReason.OTHER_HOST;
    }
    // The Ethernet source may differ from the ARP sender, as with a virtual MAC address.
    long sourceMac = Octets.u48(frame, Ethernet.SOURCE);
    if (!MacAddress.isUnicast(senderMac) || !MacAddress.isUnicast(sourceMac)) {
      return FrameDropReason.BAD_SENDER_MAC;
    }
    return senderIp == 0 || isHost(senderIp) ? null : FrameDropReason.BAD_SENDER_IP;
  }

  private int judgeSolicitation(AnswerTable table, byte[] frame, int length, byte[] out) {
    Malformed fault = NeighborSolicitation.faultOf(frame, length);
    if (fault != null) {
      return FrameDropReason.of(fault).verdict();
    }
    int ip = Ethernet.payloadOffset(frame);
    long sourceMac = Octets.u48(frame, Ethernet.SOURCE);
    long named = Icmpv6.linkLayerOption(frame, ip, NdpOption.SOURCE_LINK_LAYER);
    if (named == table.macValue()) {
      return FrameDropReason.OWN_FRAME.verdict();
    }
    long high = Octets.i64(frame, ip + Icmpv6.SOURCE);
    long low = Octets.i64(frame, ip + Icmpv6.SOURCE + 8);
    int sender = table.find(high, low);
    observe(table, sender, named == Icmpv6.ABSENT ? sourceMac : named, Statement.NONE);
    if (table.isOwned(sender)) {
      return FrameDropReason.FOREIGN_CLAIM.verdict();
    }
    if (isForAnother(table, frame)) {
      return FrameDropReason.OTHER_HOST.verdict();
    }
    boolean unicast = named == Icmpv6.ABSENT || MacAddress.isUnicast(named);
    if (!unicast || !MacAddress.isUnicast(sourceMac)) {
      return FrameDropReason.BAD_SENDER_MAC.verdict();
    }
    if (high == 0 && low == 1) {
      return FrameDropReason.BAD_SENDER_IP.verdict();
    }
    if (!Solicited.isAsked(frame, ip)) {
      return FrameDropReason.WRONG_DESTINATION.verdict();
    }
    if ((high | low) != 0 && sender == AddressIndex.ABSENT) {
      askers.add(sourceMac, high, low);
    }
    long targetHigh = Octets.i64(frame, ip + Icmpv6.TARGET);
    long targetLow = Octets.i64(frame, ip + Icmpv6.TARGET + 8);
    int target = table.find(targetHigh, targetLow);
    if (deferral.ignoresSolicitation(sourceMac, high, low, targetHigh, targetLow)) {
      return FrameDropReason.NOT_OWNED.verdict();
    }
    FrameDropReason reason = refusal(table, target, sourceMac);
    if (reason != null) {
      return refuse(reason, frame, out);
    }
    boolean probe = (high | low) == 0;
    counters.countAnswer(probe ? AnswerKind.DUPLICATE_ADDRESS_PROBE : AnswerKind.SOLICITATION);
    boolean repeated =
        !probe
            && Solicited.isMulticast(frame, ip)
            && repeats.record(sourceMac, targetHigh, targetLow, clock.getAsLong());
    return ReplyFrames.advertisement(frame, ip, repeated, table, target, out);
  }

  private int judgeAdvertisement(AnswerTable table, byte[] frame, int length) {
    Malformed fault = NeighborAdvertisement.faultOf(frame, length);
    if (fault != null) {
      return FrameDropReason.of(fault).verdict();
    }
    int ip = Ethernet.payloadOffset(frame);
    long named = Icmpv6.linkLayerOption(frame, ip, NdpOption.TARGET_LINK_LAYER);
    if (named == table.macValue()) {
      return FrameDropReason.OWN_FRAME.verdict();
    }
    int target = Solicited.target(table, frame, ip);
    long claimant = named == Icmpv6.ABSENT ? Octets.u48(frame, Ethernet.SOURCE) : named;
    Statement statement = statement(table, frame, true);
    observe(table, target, claimant, statement);
    if (statement == Statement.TO_US) {
      replies.advertisement(
          Octets.i64(frame, ip + Icmpv6.TARGET),
          Octets.i64(frame, ip + Icmpv6.TARGET + 8),
          claimant);
    }
    boolean claim = table.isService(target);
    return (claim ? FrameDropReason.FOREIGN_CLAIM : FrameDropReason.NOT_A_QUESTION).verdict();
  }

  private Statement statement(AnswerTable table, byte[] frame, boolean answers) {
    boolean toUs = answers && isOwn(table, Octets.u48(frame, Ethernet.DESTINATION));
    return toUs ? Statement.TO_US : Statement.PUBLIC;
  }

  /** Tells the radar that the address with this number was heard from {@code mac}. */
  private void observe(AnswerTable table, int number, long mac, Statement statement) {
    if (number == AddressIndex.ABSENT || !MacAddress.isUnicast(mac)) {
      return;
    }
    long now = clock.getAsLong();
    if (statement == Statement.TO_US && table.isOwned(number) && replies.isSurveying(now)) {
      replies.surveyAnswered(table.address(number), mac, now);
    } else if (table.isService(number)) {
      radar.foreignClaim(table.address(number), table.isOwned(number), mac, statement, now);
    }
    if (statement == Statement.TO_US && table.isWitness(number)) {
      radar.witnessHeard(table.address(number), now);
    }
  }

  private @Nullable FrameDropReason refusal(AnswerTable table, int target, long asker) {
    if (!table.isService(target)) {
      return FrameDropReason.NOT_OURS;
    }
    if (!table.answers(target, asker)) {
      return FrameDropReason.NOT_OWNED;
    }
    long now = clock.getAsLong();
    if (!isLeased(frameLeaseNanos, now)) {
      return FrameDropReason.NO_PERMIT;
    }
    return limit.take(now) ? null : FrameDropReason.RATE_LIMITED;
  }

  private static boolean isLeased(long until, long nowNanos) {
    return until == Long.MAX_VALUE || until - nowNanos > 0;
  }

  private int refuse(FrameDropReason reason, byte[] frame, byte[] out) {
    if (reason == FrameDropReason.NO_PERMIT) {
      var _ = unanswered.add(frame, /* unleased= */ true, clock.getAsLong());
      lapsed = true;
    }
    return reason == FrameDropReason.NOT_OWNED ? remember(frame, out) : reason.verdict();
  }

  private int remember(byte[] frame, byte[] out) {
    int position = unanswered.add(frame, /* unleased= */ false, clock.getAsLong());
    // Proxying may have begun meanwhile, and answerRecent may have missed this request.
    int length = answerLate(position, captureScratch, out);
    if (length == 0) {
      return FrameDropReason.NOT_OWNED.verdict();
    }
    counters.countDrop(FrameDropReason.NOT_OWNED);
    return length;
  }

  private int answerLate(int position, byte[] scratch, byte[] out) {
    long now = clock.getAsLong();
    return isLeased(leaseUntilNanos.getAsLong(), now)
        ? unanswered.answer(position, published, now, scratch, out)
        : 0;
  }

  /** Detects unknown unicast, which switches flood and the kernel passes to captures. */
  private boolean isForAnother(AnswerTable table, byte[] frame) {
    long destination = Octets.u48(frame, 0);
    return !isOwn(table, destination) && !MacAddress.isGroup(destination);
  }

  /** Whether an IPv4 address can be one host's: not 0/8, 127/8, 224/4 or broadcast (RFC 1122). */
  private static boolean isHost(int ip) {
    int first = ip >>> 24;
    return first != 0 && first != 127 && first >> 4 != 14 && ip != ARP_BROADCAST;
  }
}
