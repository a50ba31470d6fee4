package dev.starling.core.absence.primary;

import dev.starling.core.absence.primary.protocol.Commands.Command;
import dev.starling.core.absence.primary.protocol.Decision;
import dev.starling.core.absence.primary.protocol.Facts;
import dev.starling.core.absence.primary.protocol.Facts.Election;
import dev.starling.core.absence.primary.protocol.Facts.Outcome;
import dev.starling.core.absence.primary.protocol.KnownHost;
import dev.starling.core.absence.primary.protocol.State;
import dev.starling.core.health.Mandate;
import dev.starling.core.health.Mandate.Order;
import org.jspecify.annotations.Nullable;

/**
 * Turns the state machine's commands for one service into orders to run {@code onClaim} or {@code
 * onRelease}, and their results into outcomes for the machine.
 *
 * <p>The two run at different speeds. Suppose that n2 is promoted, and its {@code onClaim} binds to
 * the service IP. The IP is claimed only in a later step, so the command would fail. This class
 * withholds the order until the claim. If n2 must give way before that, the promotion counts as
 * failed.
 *
 * <p>Suppose also that a demotion replaces a promotion that still runs. The late result of the
 * first must not pass for that of the second, so each order has a serial number. An order also
 * carries the reason that the command and the log get, such as {@code failover} or {@code moved}.
 * See {@code PrimarySimTest}.
 */
final class Orders {
  /**
   * Why the machine may have asked for a command.
   *
   * @param configured false if an edit has removed the service
   * @param passes whether all checks pass, also the minor ones
   * @param successor the other host that has won the election, or empty
   */
  record Cause(Facts facts, boolean configured, boolean passes, String successor) {}

  private final String node;
  private @Nullable Order given;

  /** A promotion that waits for the claim of the IPs, because {@code onClaim} may need them. */
  private @Nullable Order withheld;

  private boolean running;
  private Outcome outcome = Outcome.NONE;
  private String lastPrimary = "";

  /** Whether a pause of this speaker is the cause of the present lack of backing. */
  private boolean stalled;

  Orders(String node) {
    this.node = node;
  }

  /** Returns a copy for one part of a service that an edit has split. */
  Orders copy() {
    var copy = new Orders(node);
    copy.given = given;
    copy.withheld = withheld;
    copy.running = running;
    copy.outcome = outcome;
    copy.lastPrimary = lastPrimary;
    return copy;
  }

  @Nullable Order given() {
    return given;
  }

  void ended(Mandate.Result result) {
    if (running && given != null && given.serial() == result.serial()) {
      running = false;
      Outcome good = given.promotes() ? Outcome.PROMOTED : Outcome.DEMOTED;
      Outcome bad = given.promotes() ? Outcome.PROMOTION_FAILED : Outcome.DEMOTION_FAILED;
      outcome = result.succeeded() ? good : bad;
    }
  }

  /** Ends the role without a command, because an edit has made the service an ordinary one. */
  void abandon() {
    given = null;
    withheld = null;
    running = false;
    outcome = Outcome.DEMOTED;
  }

  /**
   * Returns the end of the last command, once. A promotion that has not begun when the host must
   * give way counts as failed, so that its term does not outdate the real primary.
   */
  Outcome takeOutcome(State state, Election election) {
    boolean givesWay =
        election == Election.YIELD || election == Election.YIELD_SOON || state.unbackedNanos() > 0;
    if (withheld != null && givesWay) {
      withheld = null;
      return Outcome.PROMOTION_FAILED;
    }
    Outcome taken = outcome;
    outcome = Outcome.NONE;
    return taken;
  }

  /**
   * Takes the decision of a step.
   *
   * @param owned whether this node has claimed an IP of the service
   */
  void follow(State before, Decision next, Cause cause, boolean owned, long serial) {
    Facts.Time time = cause.facts.time();
    stalled |= time.pausedNanos() > time.toleranceNanos();
    if (next.command() == Command.PROMOTE) {
      withheld = promotion(before, cause.facts, serial);
    } else if (next.command() == Command.DEMOTE) {
      withheld = null;
      give(demotion(before, cause, serial));
    }
    if (withheld != null && owned) {
      give(withheld);
      withheld = null;
      lastPrimary = node;
    }
    stalled &= next.state().unbackedNanos() > 0;
    for (KnownHost peer : cause.facts.peers()) {
      if (peer.isMember() && peer.report() != null && peer.report().role().leads()) {
        lastPrimary = next.state().role().leads() ? lastPrimary : peer.name();
      }
    }
  }

  private void give(Order order) {
    given = order;
    running = true;
  }

  private Order promotion(State before, Facts facts, long serial) {
    if (lastPrimary.isEmpty() || lastPrimary.equals(node)) {
      String again = before.role().leads() ? "retry" : "resumed";
      return Order.promotion(serial, lastPrimary.isEmpty() ? Mandate.START : again, "");
    }
    boolean present =
        facts.peers().stream().anyMatch(it -> it.name().equals(lastPrimary) && it.isMember());
    return Order.promotion(serial, present ? "moved" : "failover", lastPrimary);
  }

  private Order demotion(State before, Cause cause, long serial) {
    return Order.demotion(serial, reason(cause), cause.successor, before.role().mayWrite());
  }

  private String reason(Cause cause) {
    if (!cause.configured) {
      return Mandate.NOT_CONFIGURED;
    }
    if (given == null || !given.promotes()) {
      return given == null ? Mandate.START : given.reason();
    }
    if (stalled || !cause.facts.leased()) {
      return Mandate.PERMIT_LOST;
    }
    if (!cause.passes) {
      return Mandate.UNHEALTHY;
    }
    return cause.successor.isEmpty() ? Mandate.SILENT : "moved";
  }
}
