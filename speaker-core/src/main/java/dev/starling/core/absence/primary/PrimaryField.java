package dev.starling.core.absence.primary;

import dev.starling.core.absence.primary.probe.ProbedCard;
import dev.starling.core.absence.primary.protocol.Fitness;
import dev.starling.core.absence.primary.protocol.PromotionObstacle;
import dev.starling.core.absence.primary.protocol.ReplicaReport;
import dev.starling.core.absence.primary.protocol.Role;
import dev.starling.core.absence.primary.protocol.Term;
import dev.starling.core.ownership.placement.IpListCodec;
import dev.starling.core.step.wire.FieldCodec;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a host tells the members about its services with a primary, as a field of its description.
 * Immutable.
 *
 * <p>All bids, votes and roles travel in this field; there are no other messages. Without it n2
 * could not learn that n1 has finished its demotion, or collect the votes for its own promotion. It
 * also lists the addresses at which to probe the host, should it leave the view. Services with
 * equal entries share their bytes, so that many fit into one message. {@code PrimaryFieldTest} pins
 * the bytes.
 *
 * <p>On the wire: the flags {@code partial} and {@code fences} (1 byte), the cards and the fenced
 * hosts, each after a count (1 byte), and the number of groups (2 bytes). A group is one {@link
 * Declared} and the IPs that share it, followed by the key of each (4 bytes). A host's name is its
 * index among the names so far (2 bytes), and the name itself follows at its first use.
 *
 * @param partial whether entries are missing, because the speaker has just started or has no room
 * @param fences whether the host has a fence command
 * @param fenced the hosts that this one has just switched off, or for which the operator has
 *     confirmed a stop
 * @param services the {@link #key} of the service of each IP; 0 if the host only votes for it
 */
public record PrimaryField(
    boolean partial,
    boolean fences,
    List<ProbedCard> cards,
    List<String> fenced,
    Map<ServiceIp, Declared> entries,
    Map<ServiceIp, Integer> services) {
  /** Stands for the field of a member that has no service with a primary. */
  static final PrimaryField NONE =
      new PrimaryField(
          /* partial= */ false, /* fences= */ false, List.of(), List.of(), Map.of(), Map.of());

  /** The field of a speaker that has yet to decide anything. */
  static final PrimaryField UNKNOWN =
      new PrimaryField(
          /* partial= */ true, /* fences= */ false, List.of(), List.of(), Map.of(), Map.of());

  private static final long MILLI = 1_000_000;

  /** Returns the number that stands for the name of a service. */
  static int key(String service) {
    return (int) MemberId.hash(service) | 1;
  }

  /** Returns as much of the field as fits. If that is not all, it has the flag {@code partial}. */
  List<Byte> encode(int bytesMax) {
    var writer = new Writer(ByteBuffer.allocate(bytesMax));
    try {
      return writer.write(this);
    } catch (BufferOverflowException _) {
      return new Writer(ByteBuffer.allocate(5)).write(UNKNOWN);
    }
  }

  /** Whether {@link #encode} has left entries out, or had none to write yet. */
  static boolean isPartial(List<Byte> encoded) {
    return isSet(encoded.getFirst(), 0);
  }

  /** Returns null for a malformed field. */
  public static @Nullable PrimaryField parse(List<Byte> field) {
    return FieldCodec.read(field, in -> new Reader(in, new ArrayList<>()).read());
  }

  private static byte bits(boolean... flags) {
    int bits = 0;
    for (int i = 0; i < flags.length; i++) {
      bits |= flags[i] ? 1 << i : 0;
    }
    return (byte) bits;
  }

  @SuppressWarnings("EnumOrdinal") // these enums say that their order is on the wire
  private static byte number(Enum<?> value) {
    return (byte) value.ordinal();
  }

  private static boolean isSet(byte bits, int index) {
    return (bits >> index & 1) != 0;
  }

  private static final class Writer {
    private final ByteBuffer out;
    private final List<String> names = new ArrayList<>();

    Writer(ByteBuffer out) {
      this.out = out;
    }

    List<Byte> write(PrimaryField field) {
      out.put((byte) 0).put((byte) field.cards.size());
      for (ProbedCard card : field.cards) {
        FieldCodec.putIp(out, card.ip());
        out.put(bits(card.witnessed()));
      }
      out.put((byte) field.fenced.size());
      field.fenced.forEach(this::name);
      Map<Declared, List<ServiceIp>> groups = new LinkedHashMap<>();
      new TreeMap<>(field.entries)
          .forEach((ip, entry) -> groups.computeIfAbsent(entry, _ -> new ArrayList<>()).add(ip));
      int countAt = out.position();
      out.putShort((short) 0);
      int count = 0;
      for (var group : groups.entrySet()) {
        if (!group(group.getKey(), group.getValue(), field.services)) {
          break;
        }
        count++;
      }
      out.put(0, bits(field.partial || count < groups.size(), field.fences));
      return FieldCodec.written(out.putShort(countAt, (short) count));
    }

    /** Writes a whole group or nothing. */
    private boolean group(Declared entry, List<ServiceIp> ips, Map<ServiceIp, Integer> services) {
      int start = out.position();
      boolean fits;
      try {
        report(entry.report());
        out.putInt((int) (entry.delayNanos() / MILLI)).put(number(entry.obstacle().onWire()));
        ReplicaReport.Copies copies = entry.report().copies();
        out.put(
            bits(
                entry.candidate(),
                entry.lagging(),
                entry.wish().forced(),
                copies.follows(),
                copies.alone(),
                copies.limitsFencing()));
        name(entry.wish().host());
        fits = IpListCodec.write(out, ips) == ips.size();
        ips.forEach(ip -> out.putInt(services.getOrDefault(ip, 0)));
      } catch (BufferOverflowException _) {
        fits = false;
      }
      out.position(fits ? out.position() : start);
      return fits;
    }

    private void report(ReplicaReport it) {
      out.put(number(it.role())).put(number(it.fitness()));
      out.put(
          bits(
              it.chosen(),
              it.vote().stored(),
              it.sole(),
              it.healthy(),
              it.resumes(),
              it.leaving()));
      term(it.bid());
      out.putLong(it.token());
      term(it.vote().term());
      out.putLong(it.vote().token());
      term(it.served());
      out.putLong(it.copy());
    }

    private void term(Term term) {
      out.putLong(term.number());
      name(term.holder());
    }

    private void name(String name) {
      int index = names.indexOf(name);
      out.putShort((short) (index < 0 ? names.size() : index));
      if (index < 0) {
        names.add(name);
        FieldCodec.putBytes(out, name.getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  private record Reader(ByteBuffer in, List<String> names) {
    PrimaryField read() {
      byte flags = in.get();
      List<ProbedCard> cards = new ArrayList<>();
      for (int left = below(ProbedCard.COUNT_MAX + 1, Byte.toUnsignedInt(in.get()));
          left > 0;
          left--) {
        cards.add(new ProbedCard(FieldCodec.getIp(in), isSet(in.get(), 0)));
      }
      List<String> fenced =
          Stream.generate(this::name).limit(Byte.toUnsignedInt(in.get())).toList();
      Map<ServiceIp, Declared> entries = new HashMap<>();
      Map<ServiceIp, Integer> services = new HashMap<>();
      for (int left = Short.toUnsignedInt(in.getShort()); left > 0; left--) {
        Declared entry = entry();
        for (ServiceIp ip : IpListCodec.read(in)) {
          entries.put(ip, entry);
          services.put(ip, in.getInt());
        }
      }
      return new PrimaryField(isSet(flags, 0), isSet(flags, 1), cards, fenced, entries, services);
    }

    private Declared entry() {
      Role role = oneOf(Role.values());
      Fitness fitness = oneOf(Fitness.values());
      byte flags = in.get();
      Term bid = term();
      long token = in.getLong();
      var vote = new ReplicaReport.Vote(term(), in.getLong(), isSet(flags, 1));
      Term served = term();
      long copy = in.getLong();
      long delayNanos = Integer.toUnsignedLong(in.getInt()) * MILLI;
      PromotionObstacle.Reason obstacle = oneOf(PromotionObstacle.Reason.values()).onWire();
      byte more = in.get();
      var report =
          new ReplicaReport(
              role,
              fitness,
              isSet(more, 0),
              isSet(flags, 0),
              bid,
              token,
              vote,
              served,
              copy,
              isSet(flags, 2),
              isSet(flags, 3),
              isSet(flags, 4),
              isSet(flags, 5),
              new ReplicaReport.Copies(isSet(more, 3), isSet(more, 4), isSet(more, 5)));
      var wish = new Wish(name(), isSet(more, 2));
      return new Declared(report, delayNanos, isSet(more, 1), obstacle, wish);
    }

    private Term term() {
      return new Term(in.getLong(), name());
    }

    private String name() {
      int index = below(names.size() + 1, Short.toUnsignedInt(in.getShort()));
      if (index == names.size()) {
        names.add(new String(FieldCodec.getBytes(in), StandardCharsets.UTF_8));
      }
      return names.get(index);
    }

    private <T> T oneOf(T[] values) {
      return values[below(values.length, Byte.toUnsignedInt(in.get()))];
    }

    private static int below(int limit, int value) {
      if (value >= limit) {
        throw new IllegalArgumentException(value + " is not below " + limit);
      }
      return value;
    }
  }
}
