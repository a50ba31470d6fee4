package dev.starling.core.absence.primary;

import dev.starling.core.ServicePlan;
import dev.starling.core.absence.primary.edge.PrimaryStatus;
import dev.starling.core.absence.primary.protocol.Facts;
import dev.starling.core.absence.primary.protocol.KnownHost;
import dev.starling.core.absence.primary.protocol.PromotionObstacle;
import dev.starling.core.absence.primary.protocol.Role;
import dev.starling.core.absence.primary.protocol.State;
import dev.starling.core.absence.primary.protocol.Term;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.problems.ProblemCode;
import dev.starling.core.step.time.Delays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Puts the state of this host's primaries and standbys into words, for the status and the log. It
 * decides nothing.
 *
 * <p>The rules for a primary prefer no primary to two. Suppose that n1 is dead, and n2 is not
 * promoted because it may have missed a promotion. The service stays down until an operator acts,
 * and without these problems and their remedies the operator would not know why, or which command
 * helps. Other problems warn beforehand, such as a standby that would not be promoted.
 *
 * <p>Many conditions hold for a moment in each ordinary failover, so they are reported only once
 * they have lasted. Each step calls {@link #begin}, then reports what holds, and then calls {@link
 * #finish}.
 */
final class ReplicaFindings {
  /** A standby is outdated for a moment after each promotion, and a witness is found at a start. */
  private static final long PATIENCE_NANOS = 2_000_000_000L;

  private static final long MARGIN_NANOS = 1_000_000_000L;

  /** How long a primary that has resumed still tells why it has not moved. */
  private static final long RESUMED_NANOS = 30_000_000_000L;

  private static final String AWAITS_PRIMARY =
      "the primary has yet to confirm, by onStandbyChange, that it has all writes";

  static final String REPAIR_DISK =
      "Repair the disk of the state folder, or free space on it. The log has the error.";

  private final String node;
  private final PromotionBlocks blocks;

  /** Since when each condition has held, by a key of its kind and its service. */
  private Map<String, Long> sinceNanos = new HashMap<>();

  private Map<String, Long> earlierNanos = Map.of();
  private Set<Problem> found = new LinkedHashSet<>();
  private Map<String, PrimaryStatus> byService = new TreeMap<>();
  private boolean pending;
  private List<Problem> problems = List.of();
  private List<PrimaryStatus> status = List.of();

  ReplicaFindings(String node, Fences fences) {
    this.node = node;
    blocks = new PromotionBlocks(node, fences);
  }

  void begin() {
    earlierNanos = sinceNanos;
    sinceNanos = new HashMap<>();
    found = new LinkedHashSet<>();
    byService = new TreeMap<>();
    pending = false;
  }

  void finish() {
    problems = List.copyOf(found);
    status = List.copyOf(byService.values());
  }

  /** Whether a condition holds that has yet to last long enough for a report. */
  boolean isPending() {
    return pending;
  }

  /** Records that a condition holds in this step, and returns whether it has for {@code nanos}. */
  private boolean recordCondition(String key, long nanos, long nowNanos) {
    long since = earlierNanos.getOrDefault(key, nowNanos);
    sinceNanos.put(key, since);
    pending |= nowNanos - since < nanos;
    return nowNanos - since >= nanos;
  }

  /** Judges one replica after its step. */
  void add(
      Replica replica,
      Facts facts,
      Elections.Result election,
      List<String> answering,
      long nowNanos) {
    ServicePlan service = replica.service();
    if (service == null) {
      return;
    }
    String name = service.name();
    State state = replica.state();
    boolean served = facts.peers().stream().anyMatch(ReplicaFindings::isPrimary);
    String unfit = replica.declared().candidate() ? unfit(replica, facts, served) : "";
    if (replica.declared().candidate() || state.role().mayWrite()) {
      Term term = replica.report().served();
      var own =
          new PrimaryStatus(
              name,
              word(state.role()),
              term.number(),
              term.number() == 0 ? "" : term.holder(),
              unfit,
              answering);
      byService.merge(name, own, (first, _) -> state.role().mayWrite() ? own : first);
    }
    if (state.commands().undemoted() && state.role().mayWrite()) {
      if (state.role() != Role.PRIMARY) {
        found.add(demotionFailed(name).withService(name));
      } else if (!recordCondition("resumed " + name, RESUMED_NANOS, nowNanos)) {
        found.add(resumedAfterFailedDemotion(name).withService(name));
      }
    }
    boolean gaveUp = state.commands().hasGivenUp() && !state.role().leads() && !served;
    if ((state.role() == Role.PROMOTING && state.commands().failures() > 0) || gaveUp) {
      found.add(promotionFailed(name).withService(name));
    }
    if (!unfit.isEmpty() && served && recordCondition("unfit " + name, PATIENCE_NANOS, nowNanos)) {
      found.add(standbyUnfit(replica, name, unfit));
    }
    if (election.winner().equals(node) && !state.role().leads()) {
      Problem blocked = blocks.of(replica, name, unfit);
      if (recordCondition("blocked " + name, facts.time().delayNanos() + MARGIN_NANOS, nowNanos)
          && blocked != null) {
        found.add(blocked.withService(name));
      }
    }
  }

  private static boolean isPrimary(KnownHost peer) {
    return peer.isMember() && peer.report() != null && peer.report().role().leads();
  }

  private static boolean isAlone(KnownHost peer) {
    return peer.isMember() && peer.report() != null && peer.report().copies().alone();
  }

  static String word(Role role) {
    return role == Role.INHERITED ? "primary" : role.name().toLowerCase(Locale.ROOT);
  }

  private static String unfit(Replica replica, Facts facts, boolean served) {
    if (replica.declared().obstacle() == PromotionObstacle.Reason.TIE_LOST
        && !replica.state().role().leads()) {
      return "it may have missed a promotion";
    }
    return switch (replica.report().fitness()) {
      case OUTDATED -> outdated(replica, facts);
      case BEHIND -> "its standby check fails";
      case NO_DISK -> "it cannot store its term";
      case FAILING ->
          replica.state().role().leads()
              ? ""
              : "its onClaim has failed three times, which counts for a minute";
      case FIT -> served && replica.declared().lagging() ? "its standby check fails" : "";
    };
  }

  private static String outdated(Replica replica, Facts facts) {
    if (replica.report().served().number() == 0) {
      return "nothing shows that it has the newest data";
    }
    if (replica.report().copies().follows()
        && facts.peers().stream().anyMatch(ReplicaFindings::isAlone)) {
      return AWAITS_PRIMARY;
    }
    return replica.takeover().checksStandby()
        ? "it has not been a working standby in the present term"
        : "it may lack writes, and the service has no standby check";
  }

  private Problem demotionFailed(String service) {
    return ProblemCode.DEMOTION_FAILED.of(
        "onRelease of service %s has failed, so its application may still be the primary on %s. No other node is promoted meanwhile."
            .formatted(service, node),
        "Read the command's error in the log of %s, and repair its cause. Or stop the application on %s, and run `starling promote --force` on the standby."
            .formatted(node, node));
  }

  private Problem resumedAfterFailedDemotion(String service) {
    return ProblemCode.DEMOTION_FAILED.of(
        "onRelease of service %s has failed, so %s has stayed the primary."
            .formatted(service, node),
        "Read the command's error in the log of %s, and repair its cause before the next move."
            .formatted(node));
  }

  private static Problem promotionFailed(String service) {
    return ProblemCode.PROMOTION_FAILED.of(
        "onClaim of service %s has failed on this node, so the service has no primary."
            .formatted(service),
        "Read the command's error in this node's log, and repair its cause. The command is repeated, and another fit node gets its turn after three attempts.");
  }

  private Problem standbyUnfit(Replica replica, String service, String why) {
    String remedy =
        switch (replica.report().fitness()) {
          case FAILING -> "Read the command's error in this node's log, and repair its cause.";
          case NO_DISK -> REPAIR_DISK;
          case FIT, OUTDATED, BEHIND -> remedyForData(replica, service, why);
        };
    return ProblemCode.STANDBY_UNFIT.of(
        "This node would not be promoted for service %s, because %s.".formatted(service, why),
        remedy);
  }

  private String remedyForData(Replica replica, String service, String why) {
    if (why.equals(AWAITS_PRIMARY)) {
      return "If this lasts, read the error of onStandbyChange in the primary's log.";
    }
    if (replica.takeover().checksStandby()) {
      return "Make its application a standby of the present primary, so that all its checks pass.";
    }
    return ("Once its application is a standby that has caught up, run `starling rejoin %s` on %s."
            + " A check with `when: standby` does that by itself. If the hosts have no data of"
            + " their own, set `replicated: false`.")
        .formatted(service, node);
  }

  void diskFails() {
    found.add(
        ProblemCode.TERM_NOT_STORED.of(
            "This node cannot write its term file, so it would not be promoted.", REPAIR_DISK));
  }

  void lacksStateFolder() {
    found.add(
        ProblemCode.TERM_NOT_STORED.of(
            "This node has no state folder, so a boot makes it forget which host was the primary last.",
            "Set STARLING_STATE_DIR to a folder that outlasts a boot, and restart the speaker."));
  }

  void fieldIsTooLarge() {
    found.add(
        ProblemCode.PLACEMENT_TOO_LARGE.of(
            "The terms of this node's services do not fit into one message, so some services cannot get a new primary.",
            "Divide the services with onClaim among several clusters."));
  }

  void lacksWitness(long nowNanos) {
    if (recordCondition("witness", PATIENCE_NANOS, nowNanos)) {
      found.add(
          ProblemCode.NO_TIEBREAKER.of(
              "This node has no witness that can break a tie, so it is not promoted when half of the nodes fail.",
              "Name an always-on neighbour in `witness`, set a `fenceCommand`, or add a third vote."));
    }
  }

  void fenceDiffers(String peer, long nowNanos) {
    if (recordCondition("fence " + peer, Delays.FILES_DIFFER_NANOS, nowNanos)) {
      found.add(
          ProblemCode.SETTINGS_DIFFER.about(
              peer,
              "Only one of this node and %s has a `fenceCommand`, so the other is promoted without a fence."
                  .formatted(peer),
              "Give each host that can be the primary a `fenceCommand`."));
    }
  }

  void cannotObserve(String peer, long nowNanos) {
    if (recordCondition("peer " + peer, 2 * PATIENCE_NANOS, nowNanos)) {
      found.add(
          ProblemCode.NO_TIEBREAKER.about(
              peer,
              "This node cannot tell the death of %s from a broken path, so it is not promoted when half of the nodes fail."
                  .formatted(peer),
              "Give %s a witness, and let it answer ping from this node on each of its networks. If only a router connects the two, set a `fenceCommand` or add a third vote."
                  .formatted(peer)));
    }
  }

  List<Problem> problems() {
    return problems;
  }

  List<PrimaryStatus> status() {
    return status;
  }
}
