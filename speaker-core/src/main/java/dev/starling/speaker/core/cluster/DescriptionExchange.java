package dev.starling.speaker.core.cluster;

import dev.starling.membership.MemberId;
import dev.starling.speaker.core.Effect;
import dev.starling.speaker.core.Note;
import dev.starling.speaker.core.PeerMessage;
import dev.starling.speaker.core.StepEffects;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles descriptions and their acknowledgements. A broken path between two members changes no
 * view, so an unacknowledged description is also relayed through a third member (decision 26).
 */
public final class DescriptionExchange {
  private final MemberId self;
  private final MemberTable memberTable;
  private final LocalMemberState own;
  private int turn;

  public DescriptionExchange(MemberId self, MemberTable memberTable, LocalMemberState own) {
    this.self = self;
    this.memberTable = memberTable;
    this.own = own;
  }

  /** Takes in what {@code from} has sent, or passes it on; null is what could not be read. */
  public void received(MemberId from, @Nullable PeerMessage message, StepEffects out) {
    handle(from, from, message, out);
  }

  /** Sends {@code said} to whoever has not confirmed it, by those who have: each time another. */
  public void relayToUnconfirmed(PeerMessage.Described said, StepEffects out) {
    List<MemberId> relays = new ArrayList<>(memberTable.others());
    relays.removeIf(own::isUnconfirmedBy);
    if (relays.isEmpty()) {
      return;
    }
    int next = turn++;
    for (MemberId member : memberTable.others()) {
      if (own.isUnconfirmedBy(member)) {
        send(member, relays.get(Math.floorMod(next++, relays.size())), said, out);
      }
    }
  }

  private void handle(
      MemberId origin, MemberId hop, @Nullable PeerMessage message, StepEffects out) {
    switch (message) {
      case PeerMessage.Described said -> {
        memberTable.describe(origin, said);
        if (memberTable.hasApplied(origin, said.sequence())) {
          send(origin, hop, new PeerMessage.Applied(said.sequence()), out);
        }
      }
      // This build defines no field, so it skips all of them.
      case PeerMessage.Extended extended -> handle(origin, hop, extended.described(), out);
      case PeerMessage.Applied(long sequence) -> own.confirmed(origin, sequence);
      case PeerMessage.Relayed relayed -> relayed(hop, relayed, out);
      case null -> out.note(new Note.BadMessage(memberTable.nameOf(origin), "unreadable"));
    }
  }

  /* What is from or for somebody outside of this view is dropped; its origin says it again. */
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
