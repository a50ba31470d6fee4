package dev.starling.speaker.core;

import dev.starling.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The exchange of descriptions and confirmations. A path that breaks between two members changes no
 * view, so what is not confirmed is sent by way of a third member as well (decision 26).
 */
final class Exchange {
  private final MemberId self;
  private final Roster roster;
  private final OwnDescription own;
  private int turn;

  Exchange(MemberId self, Roster roster, OwnDescription own) {
    this.self = self;
    this.roster = roster;
    this.own = own;
  }

  /** Takes in what {@code from} has sent, or passes it on; null is what could not be read. */
  void received(MemberId from, @Nullable PeerMessage message, StepEffects out) {
    take(from, from, message, out);
  }

  /** Sends {@code said} to whoever has not confirmed it, by those who have: each time another. */
  void sendAround(PeerMessage.Described said, StepEffects out) {
    List<MemberId> relays = new ArrayList<>(roster.others());
    relays.removeIf(own::isUnconfirmedBy);
    if (relays.isEmpty()) {
      return;
    }
    int next = turn++;
    for (MemberId member : roster.others()) {
      if (own.isUnconfirmedBy(member)) {
        send(member, relays.get(Math.floorMod(next++, relays.size())), said, out);
      }
    }
  }

  private void take(MemberId origin, MemberId hop, @Nullable PeerMessage message, StepEffects out) {
    switch (message) {
      case PeerMessage.Described said -> {
        roster.describe(origin, said);
        if (roster.hasApplied(origin, said.sequence())) {
          send(origin, hop, new PeerMessage.Applied(said.sequence()), out);
        }
      }
      case PeerMessage.Applied(long sequence) -> own.confirmed(origin, sequence);
      case PeerMessage.Relayed relayed -> relayed(hop, relayed, out);
      case null -> out.tell(new Note.BadMessage(roster.nameOf(origin), "unreadable"));
    }
  }

  /* What is from or for somebody outside of this view is dropped; its origin says it again. */
  private void relayed(MemberId hop, PeerMessage.Relayed relayed, StepEffects out) {
    List<MemberId> others = roster.others();
    if (!others.contains(relayed.origin())) {
      return;
    }
    if (relayed.destination().equals(self)) {
      take(relayed.origin(), hop, relayed.message(), out);
    } else if (relayed.origin().equals(hop) && others.contains(relayed.destination())) {
      out.send(new Effect.Send(relayed.destination(), relayed));
    }
  }

  private void send(MemberId to, MemberId hop, PeerMessage message, StepEffects out) {
    PeerMessage sent = hop.equals(to) ? message : new PeerMessage.Relayed(self, to, message);
    out.send(new Effect.Send(hop, sent));
  }
}
