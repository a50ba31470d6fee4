package dev.starling.core.pipeline;

import dev.starling.core.Description;
import dev.starling.core.Effect;
import dev.starling.core.Event;
import dev.starling.core.PeerMessage;
import dev.starling.core.announce.l2.LinkTable;
import dev.starling.core.cluster.DescriptionExchange;
import dev.starling.core.cluster.LocalMemberState;
import dev.starling.core.cluster.LocalNode;
import dev.starling.core.cluster.MemberTable;
import dev.starling.core.ownership.Assignment;
import dev.starling.core.ownership.ElectionPart;
import dev.starling.core.ownership.OwnershipReconciler;
import dev.starling.core.ownership.placement.Allotter;
import dev.starling.core.ownership.placement.Placement;
import dev.starling.core.step.StepContext;
import dev.starling.core.step.StepEffects;
import dev.starling.core.step.Subscriptions;
import dev.starling.core.step.wire.ExtensionFields;
import dev.starling.core.step.wire.FieldSource;
import dev.starling.membership.ViewId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Sends this speaker's description with the fields of all parts, and receives those of peers. */
final class Describer implements ElectionPart {
  private final StepContext step;
  private final LinkTable links;
  private final Placement placement;
  private final List<Allotter> allotters;
  private final OwnershipReconciler ownership;
  private final List<FieldSource> fieldSources;
  private final MemberTable members;
  private final LocalMemberState own;
  private final DescriptionExchange exchange;

  Describer(
      StepContext step,
      LocalNode local,
      LinkTable links,
      Placement placement,
      List<Allotter> allotters,
      OwnershipReconciler ownership,
      List<FieldSource> fieldSources) {
    this.step = step;
    this.links = links;
    this.placement = placement;
    this.allotters = allotters;
    this.ownership = ownership;
    this.fieldSources = fieldSources;
    members = local.members();
    own = local.own();
    exchange = local.exchange();
  }

  @Override
  public void subscribe(Subscriptions on) {
    on.report(Event.MessageReceived.class, this::received);
  }

  /** Returns false for a message without a description, unless this speaker waits for it. */
  private boolean received(Event.MessageReceived it, long nowNanos, StepEffects out) {
    int missing = own.unacknowledged();
    exchange.received(it.from(), it.message(), nowNanos, out);
    return !PeerMessage.isBrief(it.message()) || own.unacknowledged() != missing;
  }

  /** Sends the description if it or the view has changed, or if an acknowledgement is overdue. */
  void describe(Description wanted, long nowNanos, StepEffects out) {
    updateStanding(nowNanos);
    boolean viewIsNew = step.isViewNew();
    boolean changed = own.describe(wanted, members.others(), nowNanos);
    if (viewIsNew && !changed) {
      own.restartAcknowledgements(members.others(), nowNanos);
    }
    if (viewIsNew || changed) {
      send(out);
    } else if (own.startRepeatIfDue(nowNanos)) {
      exchange.repeat(message(), out);
    }
    if (viewIsNew) {
      exchange.acknowledgeEarly(out);
    }
    own.applyIfAcknowledged(ownership.requiredAcks(), nowNanos);
  }

  /** Sends the description again if the election, or any other part, has changed a field. */
  @Override
  public void emit(Assignment assignment, long nowNanos, StepEffects out) {
    updateStanding(nowNanos);
    boolean cutShort = ownership.formedByTimeout();
    if (own.updateAttributes(cutShort, links.macs(), members.others(), nowNanos)) {
      send(out);
    } else if (exchange.hasUnsentFields(fields())) {
      own.resend(members.others(), nowNanos);
      send(out);
    }
  }

  /**
   * Updates the fields for health, preference and the allotment, within the bytes of the message
   * that the other fields leave.
   */
  private void updateStanding(long nowNanos) {
    int room = ExtensionFields.BYTES_MAX;
    for (FieldSource source : fieldSources) {
      room -= source.reservedBytes();
    }
    for (FieldSource source : fieldSources) {
      room = source.fit(room);
    }
    placement.update(ownership.table().owners(), room, nowNanos);
    for (Allotter each : allotters) {
      each.update(room, nowNanos);
    }
  }

  private SortedMap<Integer, List<Byte>> fields() {
    SortedMap<Integer, List<Byte>> fields = new TreeMap<>();
    for (FieldSource source : fieldSources) {
      source.fields((type, value) -> fields.compute(type, (_, _) -> value));
    }
    return fields;
  }

  private PeerMessage message() {
    ViewId view = step.viewChange().view().id();
    return exchange.withFields(
        own.message(view, ownership.isEstablished(), links.macs()), fields());
  }

  private void send(StepEffects out) {
    // Send the description first: a new member must have it before it counts an acknowledgement
    // that this step sends.
    out.sendFirst(new Effect.Broadcast(message()));
  }

  @Override
  public long deadlineNanos() {
    return own.deadlineNanos();
  }
}
