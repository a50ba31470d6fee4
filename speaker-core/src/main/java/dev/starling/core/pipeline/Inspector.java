package dev.starling.core.pipeline;

import dev.starling.core.Owners;
import dev.starling.core.SpeakerState;
import dev.starling.core.SpeakerStatus;
import dev.starling.core.absence.delay.TakeoverDelays;
import dev.starling.core.absence.restart.Grace;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.health.Mandate;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.ownership.ledger.Reservation;
import dev.starling.core.pipeline.explain.Diagnosis;
import dev.starling.core.pipeline.explain.ElectionSnapshot;
import dev.starling.core.pipeline.explain.StatusWriter;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.Part;
import dev.starling.core.step.ViewChange;
import dev.starling.core.step.problems.Problem;
import dev.starling.core.step.wire.Protocol;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state of the parts between two steps, for the daemon and the status.
 *
 * <p>Only the loop's thread may call it. {@link #status} and {@link #snapshot} capture the state
 * and return a supplier, so that another thread can do the slow work for thousands of IPs. {@code
 * Speaker} documents the methods that it passes on.
 */
public final class Inspector {
  private final Parts parts;
  private final MemberTable members;
  private final StatusWriter writer;

  Inspector(Parts parts) {
    this.parts = parts;
    members = parts.local.members();
    writer =
        new StatusWriter(
            parts.step, parts.local, parts.links, parts.ownership, parts.advertisers, parts.state);
  }

  public boolean isSettled() {
    return parts.local.own().effective().settled() && !members.isReplaced();
  }

  public @Nullable SpeakerState transientState() {
    if (parts.step.plan() == null || members.view() == null || members.isReplaced()) {
      return null;
    }
    SpeakerState state = parts.state.state();
    return switch (state) {
      case SETTLING, YIELDING, LOCAL_STALL -> state;
      case ACTIVE, ISOLATED, DRAINING -> null;
    };
  }

  public boolean knowsOwners() {
    return isSettled()
        || hasOutlivedPeers()
        || (parts.start.waitsAtStart(parts.feedback()) && parts.restarts.isStandby());
  }

  /** Speakers that have ended serve no IP of this one, so no onRelease is due for a short stall. */
  private boolean hasOutlivedPeers() {
    if (!parts.local.settling().awaitsOnlyConnection()
        || !parts.local.members().others().isEmpty()) {
      return false;
    }
    ViewChange change = parts.step.viewChange();
    return change.orderly()
        || change.leavers().keySet().stream().allMatch(parts.restarts::isInGrace);
  }

  public Set<ServiceIp> draining() {
    Set<ServiceIp> open = parts.connections.inheritable();
    return open.isEmpty() ? parts.connections.status().draining().keySet() : open;
  }

  public Set<ServiceIp> takenOver() {
    return parts.ownership.takenOver();
  }

  public Mandate mandate() {
    TakeoverDelays delays = parts.delays;
    boolean contested = !delays.hasQuorum() && parts.l2.answeredElsewhere() > 0;
    return new Mandate(
        parts.primaries.orders(), delays.hasQuorum(), delays.isAwaited() && !contested);
  }

  public Map<ServiceIp, Reservation> reserved() {
    return parts.table.reserved();
  }

  public @Nullable Owners owners() {
    return parts.ownership.owners();
  }

  public Supplier<SpeakerStatus> status(long leaseEndNanos, long nowNanos) {
    return writer.capture(parts.quorums.at(nowNanos), leaseEndNanos, nowNanos);
  }

  public Supplier<ElectionSnapshot> snapshot(long leaseEndNanos, long nowNanos) {
    Supplier<SpeakerStatus> status = status(leaseEndNanos, nowNanos);
    var outcome = parts.table.outcome();
    var facts = members.facts(parts.local.own().effective());
    List<String> expected =
        parts.step.plan() == null ? List.of(parts.step.node()) : List.copyOf(parts.step.expected());
    var reporters = reporters();
    List<Grace> graces = parts.restarts.graces();
    FeatureValues features = featuresOfSnapshot();
    var unfit = parts.primaries.unfit();
    return () ->
        new ElectionSnapshot(
            status.get(), outcome, facts, expected, reporters, graces, unfit, features);
  }

  private FeatureValues featuresOfSnapshot() {
    FeatureValues features = FeatureValues.NONE;
    for (ElectionPart part : parts.electionParts) {
      features = part.addToSnapshot(features);
    }
    return features;
  }

  /** Returns this speaker and the members that can send it their status reports. */
  private List<ElectionSnapshot.Reporter> reporters() {
    return members.members().stream()
        .filter(each -> members.speaks(each, Protocol.OLDEST))
        .map(each -> new ElectionSnapshot.Reporter(each, members.nameOf(each)))
        .toList();
  }

  public Diagnosis diagnosis() {
    List<Problem> problems = new ArrayList<>();
    FeatureValues features = FeatureValues.NONE;
    for (Part part : parts.all) {
      problems.addAll(part.problems());
      features = part.addStatus(features);
    }
    return new Diagnosis(
        parts.linkChecks.shownEvidence(parts.local.isolation().weakEvidence().links()),
        problems,
        parts.serviceLists.differences(),
        parts.restarts.graces(),
        parts.stalls.stalls(),
        parts.connections.status(),
        parts.damping.delays(),
        parts.linkChecks.peerSubnets(),
        parts.connections.paths().status(),
        parts.probes.status(),
        parts.primaries.status(),
        features);
  }

  public List<String> outdatedNodes() {
    return members.others().stream()
        .filter(member -> !members.speaks(member, Protocol.CURRENT))
        .map(members::nameOf)
        .sorted()
        .toList();
  }
}
