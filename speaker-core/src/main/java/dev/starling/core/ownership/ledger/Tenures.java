package dev.starling.core.ownership.ledger;

import dev.starling.core.ownership.ledger.Reservation.Reason;
import dev.starling.core.step.time.Delays;
import java.util.function.Predicate;

/**
 * Turns each piece of {@link Evidence} into changes of the {@link OwnerLedger} and the {@link
 * Reservations}. It is their only writer, so this class shows every way in which a wait for an
 * absent owner begins or ends.
 *
 * <p>For example, n2 reports that it has been cut off, and so waits for all absent nodes. When a
 * view has n1 again, the wait for n1 ends. Without the first, n2 would take the IPs of a healthy n1
 * as soon as it reconnects. Without the second, IPs would stay unserved until the wait has run out.
 * LastOwnerSimTest covers both.
 *
 * <p>Evidence takes effect at once, because later parts read the result in the same step.
 */
public final class Tenures {
  public final OwnerLedger ledger = new OwnerLedger();
  public final Reservations reservations = new Reservations();

  public void apply(Evidence evidence) {
    switch (evidence) {
      case Evidence.OfService service -> record(service);
      case Evidence.OfReturn node -> reserve(node);
    }
  }

  private void record(Evidence.OfService evidence) {
    switch (evidence) {
      case Evidence.Planned it -> ledger.retain(it.ips());
      case Evidence.Elected it -> ledger.elected(it);
      case Evidence.Stepped it -> ledger.served(it);
      case Evidence.Announced it -> ledger.announced(it.ip(), it.member());
      case Evidence.AnnouncedOutside it -> ledger.announcedOutside(it.ip(), it.node(), it.vacant());
      case Evidence.Misjudged it -> ledger.servedByAnnouncer(it.ip());
      case Evidence.KeptFor it -> it.ips().forEach(ip -> ledger.servedBy(ip, it.node()));
      case Evidence.Restored it -> ledger.restore(it.node(), it.ips());
      case Evidence.LeftFree it -> ledger.reinstate(it.ips());
    }
  }

  private void reserve(Evidence.OfReturn evidence) {
    switch (evidence) {
      case Evidence.CutOff it -> put(Reason.RECONNECTED, "", it.nanos() + Delays.RECONNECT_NANOS);
      case Evidence.AllHeard _ -> reservations.cancel(_ -> true, Reason.RECONNECTED);
      case Evidence.Informed it -> {
        reservations.cancel(_ -> true, Reason.RECONNECTED);
        reservations.cancel(it.running().negate(), Reason.ABSENT);
      }
      case Evidence.HostAlive it -> put(Reason.ABSENT, it.node(), it.nanos() + Delays.RESUME_NANOS);
      case Evidence.SpeakerAlive it ->
          put(Reason.ABSENT, it.node(), it.nanos() + Delays.REJOIN_NANOS);
      case Evidence.FailureUnproven it ->
          reservations.putIfAbsent(Reason.ABSENT.of(it.node()), it.nanos() + Delays.RESUME_NANOS);
      case Evidence.Present it -> {
        reservations.cancel(it.nodes()::contains, Reason.ABSENT);
        reservations.cancel(_ -> it.complete(), Reason.RECONNECTED);
        endSettling(node -> !it.nodes().contains(node));
      }
      case Evidence.Resettling it -> put(Reason.RESETTLING, it.node(), it.endNanos());
      case Evidence.Settled it -> endSettling(it.node()::equals);
      case Evidence.TimePassed it -> reservations.expire(it.nanos());
    }
  }

  private void put(Reason reason, String node, long endNanos) {
    reservations.put(reason.of(node), endNanos);
  }

  private void endSettling(Predicate<String> nodes) {
    reservations.cancel(nodes, Reason.RESETTLING);
  }
}
