package dev.starling.core.absence.primary;

import dev.starling.core.absence.primary.probe.ProbedCard;
import dev.starling.election.ServiceIp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link PrimaryField}, in which this host declares its role in each service with a
 * primary.
 *
 * <p>The peers vote and promote by these fields, so a missing entry means "not the primary".
 * Suppose that the primary n1 restarts, and its new speaker sends a description before it has
 * stepped its services. n2 would take n1 for a host without the service, and could be promoted
 * beside it. So from the first plan on there is a field, marked <i>partial</i> until it is complete
 * ({@link #await}). A field that does not fit into the message is marked in the same way.
 *
 * <p>The bytes are cached, because each step asks for them.
 */
final class Declarations {
  /** The field has this much room in any case, and half of what the other fields leave. */
  static final int BYTES_MIN = 1_024;

  private @Nullable PrimaryField wanted;
  private @Nullable List<Byte> field;

  /** The size limit for which {@link #field} was encoded; -1 if it is out of date. */
  private int encodedFor = -1;

  /**
   * Takes whether a new plan has any replica. The description may be sent before their first step,
   * and must not pass for that of a host that has never heard of the service.
   */
  void await(boolean any) {
    if (any && wanted == null) {
      wanted = PrimaryField.UNKNOWN;
      encodedFor = -1;
    }
  }

  void update(List<Replica> replicas, Fences fences, List<ProbedCard> cards) {
    Map<ServiceIp, Declared> entries = new HashMap<>();
    Map<ServiceIp, Integer> services = new HashMap<>();
    for (Replica replica : replicas) {
      for (ServiceIp ip : replica.ips()) {
        entries.put(ip, replica.declared());
        services.put(ip, replica.key());
      }
    }
    PrimaryField next =
        replicas.isEmpty()
            ? null
            : new PrimaryField(
                /* partial= */ false, fences.exist(), cards, fences.declared(), entries, services);
    if (!Objects.equals(next, wanted)) {
      wanted = next;
      encodedFor = -1;
    }
  }

  boolean exist() {
    return wanted != null;
  }

  boolean hasCards(List<ProbedCard> cards) {
    return wanted != null && wanted.cards().equals(cards);
  }

  /** Encodes the field, and returns what is left of {@code room}. */
  int fit(int room) {
    int bytesMax = BYTES_MIN + Math.max(0, room / 2);
    if (wanted == null) {
      field = null;
    } else if (encodedFor != bytesMax) {
      encodedFor = bytesMax;
      field = wanted.encode(bytesMax);
    }
    return field == null ? room : room - Math.max(0, field.size() - BYTES_MIN);
  }

  boolean isCutShort() {
    return encodedFor >= 0
        && field != null
        && wanted != null
        && !wanted.partial()
        && PrimaryField.isPartial(field);
  }

  @Nullable List<Byte> field() {
    return field;
  }
}
