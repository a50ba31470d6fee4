package dev.starling.core.absence.primary;

import dev.starling.core.absence.delay.HeldIps;
import dev.starling.core.absence.primary.protocol.Memory;
import dev.starling.core.absence.primary.protocol.ReplicaReport;
import dev.starling.core.absence.primary.protocol.Role;
import dev.starling.core.absence.primary.protocol.Term;
import dev.starling.election.ServiceIp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the declaration of a speaker of release 0.4 as a report of this release, during a rolling
 * upgrade.
 *
 * <p>Release 0.4 knows no <i>terms</i>, the serial numbers of promotions, and only lists the IPs
 * for which it may be the primary. Suppose that n1 still runs it and has the primary of a database,
 * and n2 is upgraded. Without this translation n2 would see no primary, and could be promoted
 * beside n1, so that both accept writes. And if n1's promotion had no term, n2 could not tell later
 * whose data is newer. See {@code PrimaryUpgradeIT}.
 *
 * @param held null if it has no service with a takeover delay
 * @param draining whether it was draining when it was last heard
 */
record TermlessPeer(String node, @Nullable HeldIps held, boolean draining) {
  Declared declared(List<ServiceIp> ips, Memory memory, boolean anyActive) {
    if (held == null) {
      return Declared.of(
          ReplicaReport.of(Role.STANDBY, Term.NONE, draining), 0, /* candidate= */ false);
    }
    long delayNanos = ips.stream().mapToLong(held::delayNanos).max().orElse(0);
    if (ips.stream().noneMatch(held::has)) {
      Role role = held.partial() ? Role.STARTING : Role.STANDBY;
      return Declared.of(
          ReplicaReport.of(role, Term.NONE, draining), delayNanos, /* candidate= */ true);
    }
    Role role = ips.stream().anyMatch(held::isUndemoted) ? Role.UNDEMOTED : Role.PRIMARY;
    ReplicaReport report = ReplicaReport.of(role, anyActive ? Term.NONE : term(memory), draining);
    return Declared.of(report, delayNanos, /* candidate= */ true);
  }

  /** The peer was promoted without a term, so this host gives that promotion one. */
  private Term term(Memory memory) {
    return memory.served().isHeldBy(node)
        ? memory.served()
        : Term.farAfter(Math.max(memory.served().number(), memory.promised().number()), node);
  }
}
