package dev.starling.speaker.apps.probe;

import dev.starling.arpndp.wire.MacAddress;
import dev.starling.core.health.serviceprobe.Observation;
import dev.starling.core.health.serviceprobe.Observation.Listening;
import dev.starling.core.health.serviceprobe.RoundResult.ProxyHealth;
import dev.starling.core.health.serviceprobe.ServicePort;
import dev.starling.core.health.serviceprobe.ServiceProbeRound;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.probe.TcpFrame.End;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request for probes, or its reply. On the wire: {@code P} where the core's messages have their
 * version, and the components in their order. An enum is one byte, and a list follows its length.
 * CONFIRM is COMPARE with a last byte 1.
 *
 * @param round the first sequence number of the probes
 * @param proxy the health of the sender's kube-proxy. The partner reads its own only if that is bad
 * @param token makes the rules of the requesting node return the probes of {@code forwarded}
 * @param forwarded at most one; a reply has none
 */
record ServiceProbeMessage(
    boolean reply,
    int round,
    ServiceProbeRound.Kind kind,
    ProxyHealth proxy,
    long token,
    List<Entry> entries,
    List<Entry> forwarded) {
  private static final byte MARK = 'P';
  private static final int BYTES_MAX = 1_024;

  // The positions are part of the wire format.
  private static final List<ServiceProbeRound.Kind> KINDS =
      List.of(
          ServiceProbeRound.Kind.POLL,
          ServiceProbeRound.Kind.SAMPLE,
          ServiceProbeRound.Kind.COMPARE);
  private static final List<ProxyHealth> HEALTHS = List.of(ProxyHealth.values());
  private static final List<Listening> WAYS = List.of(Listening.values());

  /**
   * How the sender can be probed for one port. A reply also has the number of SYNs that the
   * requesting node has answered.
   *
   * @param address the sender's own, on the link with {@code mac}
   */
  record Entry(
      ServicePort port,
      MacAddress mac,
      ServiceIp address,
      boolean hasIp,
      Listening listening,
      int atIp,
      int atNode) {
    End end(boolean ofNode) {
      return new End(mac, ofNode ? address : port.ip(), port.port());
    }

    Entry withAnswers(int forIp, int forNode) {
      return new Entry(port, mac, address, hasIp, listening, forIp, forNode);
    }

    Entry withoutIp() {
      return new Entry(port, mac, address, false, listening, atIp, atNode);
    }

    Observation.Replies replies() {
      return new Observation.Replies(hasIp, listening, atIp, atNode);
    }
  }

  static boolean isOne(byte[] payload) {
    return payload.length > 0 && payload[0] == MARK;
  }

  byte[] encode() {
    ByteBuffer out =
        ByteBuffer.allocate(BYTES_MAX).put(MARK).put((byte) (reply ? 1 : 0)).putInt(round);
    out.put((byte) KINDS.indexOf(kind.compares() ? ServiceProbeRound.Kind.COMPARE : kind))
        .put((byte) HEALTHS.indexOf(proxy))
        .putLong(token);
    for (List<Entry> list : List.of(entries, forwarded)) {
      out.put((byte) list.size());
      for (Entry each : list) {
        FieldCodec.putIp(out, each.port.ip());
        FieldCodec.putIp(
            out.putChar((char) each.port.port()).putLong(each.mac.value()), each.address);
        out.put((byte) (each.hasIp ? 1 : 0))
            .put((byte) WAYS.indexOf(each.listening))
            .put((byte) each.atIp)
            .put((byte) each.atNode);
      }
    }
    if (kind == ServiceProbeRound.Kind.CONFIRM) {
      out.put((byte) kind.count);
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  /** Returns null if the payload is malformed. */
  static @Nullable ServiceProbeMessage parse(byte[] payload) {
    try {
      ByteBuffer in = ByteBuffer.wrap(payload).position(1);
      var read =
          new ServiceProbeMessage(
              in.get() != 0,
              in.getInt(),
              oneOf(KINDS, in),
              oneOf(HEALTHS, in),
              in.getLong(),
              entries(ServiceProbeRound.PORTS_MAX, in),
              entries(1, in));
      return read.kind.compares()
              && in.hasRemaining()
              && in.get() == ServiceProbeRound.Kind.CONFIRM.count
          ? new ServiceProbeMessage(
              read.reply,
              read.round,
              ServiceProbeRound.Kind.CONFIRM,
              read.proxy,
              read.token,
              read.entries,
              read.forwarded)
          : read;
    } catch (BufferUnderflowException | IllegalArgumentException _) {
      return null;
    }
  }

  private static List<Entry> entries(int max, ByteBuffer in) {
    List<Entry> entries = new ArrayList<>();
    int sent = ServiceProbeRound.Kind.COMPARE.count;
    for (int left = upTo(max, in); left > 0; left--) {
      var port = new ServicePort(FieldCodec.getIp(in), in.getChar());
      entries.add(
          new Entry(
              port,
              new MacAddress(in.getLong()),
              FieldCodec.getIp(in),
              in.get() != 0,
              oneOf(WAYS, in),
              upTo(sent, in),
              upTo(sent, in)));
      if (entries.getLast().address.isIpv6() != port.ip().isIpv6()) {
        throw new IllegalArgumentException("two address families");
      }
    }
    return entries;
  }

  private static <T> T oneOf(List<T> values, ByteBuffer in) {
    return values.get(upTo(values.size() - 1, in));
  }

  private static int upTo(int max, ByteBuffer in) {
    int value = Byte.toUnsignedInt(in.get());
    if (value > max) {
      throw new IllegalArgumentException(value + " exceeds " + max);
    }
    return value;
  }
}
