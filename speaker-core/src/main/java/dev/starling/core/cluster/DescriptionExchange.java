package dev.starling.core.cluster;

import dev.starling.core.Effect;
import dev.starling.core.Note;
import dev.starling.core.PeerMessage;
import dev.starling.core.step.StepEffects;
import dev.starling.membership.MemberId;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Carries descriptions and their acknowledgements between the members, also around a broken path.
 *
 * <p>A <i>description</i> is what a speaker declares about itself, such as its usable links, and
 * all members elect from these. Suppose that only the path between n1 and n2 breaks. n3 still hears
 * both, so the view stays. If n1 then loses a link or drains, n2 never learns of it, and the two
 * elect different owners: an IP has two owners or none. So a receiver acknowledges each
 * description, and n1 repeats an unacknowledged one both directly and through n3. The
 * acknowledgement returns the same way. See {@code DescriptionExchangeTest}.
 *
 * <p>The class also attaches the <i>extension fields</i>, which other parts add to a description.
 * It leaves them out while a member may be too old to read them, because that member would reject
 * the whole message.
 */
public final class DescriptionExchange {
  /** When more members are silent, they are late, and repetitions to all would make them later. */
  private static final int REPEATED_MAX = 4;

  private final MemberId self;
  private final MemberTable memberTable;
  private final LocalMemberState own;

  /** Counts the repetitions, so that each tries another relay; the first may be cut off too. */
  private int relayTurn;

  private SortedMap<Integer, List<Byte>> sentFields = Collections.emptySortedMap();
  private long sentSequence = -1;

  public DescriptionExchange(MemberId self, MemberTable memberTable, LocalMemberState own) {
    this.self = self;
    this.memberTable = memberTable;
    this.own = own;
  }

  /**
   * Applies or relays a message of {@code from}. A null message is one that could not be decoded.
   */
  public void received(
      MemberId from, @Nullable PeerMessage message, long nowNanos, StepEffects out) {
    int missing = own.unacknowledged();
    handle(from, from, message, out);
    if (memberTable.isLarge() && own.unacknowledged() < missing) {
      // While acknowledgements arrive, the others are probably late and not lost.
      own.postponeRepeat(nowNanos);
    }
  }

  /**
   * Returns the message for a description, with the extension fields if every member supports them.
   * A repetition has the original's fields, because a receiver accepts each sequence number once.
   */
  public PeerMessage withFields(
      PeerMessage.Described description, SortedMap<Integer, List<Byte>> fields) {
    boolean usable = !memberTable.others().isEmpty() && memberTable.allUseFields();
    if (!usable || description.sequence() != sentSequence) {
      sentFields = usable ? fields : Collections.emptySortedMap();
    }
    sentSequence = description.sequence();
    return sentFields.isEmpty() ? description : new PeerMessage.Extended(description, sentFields);
  }

  /** Whether these fields differ from those sent last, and all peers support fields. */
  public boolean hasUnsentFields(SortedMap<Integer, List<Byte>> fields) {
    return !fields.equals(sentFields)
        && !memberTable.others().isEmpty()
        && memberTable.allUseFields();
  }

  /**
   * Whether all peers have acknowledged a description with this value of the field {@code type}.
   */
  public boolean isAcknowledged(int type, @Nullable List<Byte> value) {
    return memberTable.others().isEmpty()
        || (Objects.equals(value, sentFields.get(type)) && own.unacknowledged() == 0);
  }

  /**
   * Repeats the description to a few members that have not acknowledged it: directly, and through a
   * member that has. Each call picks the next such members and relays in turn.
   */
  public void repeat(PeerMessage description, StepEffects out) {
    List<MemberId> others = memberTable.others();
    List<MemberId> relays = others.stream().filter(it -> !own.isUnacknowledgedBy(it)).toList();
    List<MemberId> missing = others.stream().filter(own::isUnacknowledgedBy).toList();
    boolean toAll = !memberTable.isLarge();
    if (toAll) {
      out.sendFirst(new Effect.Broadcast(description));
    }
    int next = relayTurn++;
    int first = missing.size() <= REPEATED_MAX ? 0 : next * REPEATED_MAX;
    for (int i = 0; i < Math.min(missing.size(), REPEATED_MAX); i++) {
      MemberId member = missing.get(Math.floorMod(first + i, missing.size()));
      if (!toAll) {
        out.sendFirst(new Effect.Send(member, description));
      }
      if (!relays.isEmpty()) {
        send(member, relays.get(Math.floorMod(next++, relays.size())), description, out);
      }
    }
  }

  /** Acknowledges the descriptions that came before their view, which spares their repetition. */
  public void acknowledgeEarly(StepEffects out) {
    memberTable.earlyDescriptions().forEach((from, early) -> acknowledge(from, from, early, out));
  }

  private void handle(
      MemberId origin, MemberId hop, @Nullable PeerMessage message, StepEffects out) {
    switch (message) {
      case PeerMessage.Described description -> {
        memberTable.describe(origin, description);
        acknowledge(origin, hop, description, out);
      }
      case PeerMessage.Extended extended -> {
        memberTable.describe(origin, extended);
        acknowledge(origin, hop, extended.described(), out);
      }
      case PeerMessage.Applied(long sequence) -> own.acknowledged(origin, sequence);
      case PeerMessage.Relayed relayed -> relayed(hop, relayed, out);
      case PeerMessage.OfEarlyClaim _ -> {}
      case null -> out.note(new Note.BadMessage(memberTable.nameOf(origin), "unreadable"));
    }
  }

  private void acknowledge(
      MemberId origin, MemberId hop, PeerMessage.Described description, StepEffects out) {
    if (memberTable.hasApplied(origin, description.sequence())) {
      send(origin, hop, new PeerMessage.Applied(description.sequence()), out);
    }
  }

  /* Drops a message from or for a speaker outside this view. Its origin will repeat it. */
  private void relayed(MemberId hop, PeerMessage.Relayed relayed, StepEffects out) {
    List<MemberId> others = memberTable.others();
    if (!others.contains(relayed.origin())) {
      return;
    }
    if (relayed.destination().equals(self)) {
      handle(relayed.origin(), hop, relayed.message(), out);
    } else if (relayed.origin().equals(hop) && others.contains(relayed.destination())) {
      out.send(new Effect.Send(relayed.destination(), relayed));
    }
  }

  private void send(MemberId to, MemberId hop, PeerMessage message, StepEffects out) {
    PeerMessage sent = hop.equals(to) ? message : new PeerMessage.Relayed(self, to, message);
    out.send(new Effect.Send(hop, sent));
  }
}
