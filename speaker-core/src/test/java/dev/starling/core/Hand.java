package dev.starling.core;

import static dev.starling.core.Cast.ETH0;
import static dev.starling.core.Cast.GOOD;
import static dev.starling.core.Cast.MILLI_NANOS;
import static dev.starling.core.Cast.link;
import static dev.starling.core.Cast.member;

import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.membership.MemberId;
import dev.starling.membership.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** One speaker, on the node a, moved by hand: each call is one step, {@link #last} its effects. */
public final class Hand {
  static final long SETTLE_NANOS = 1000 * MILLI_NANOS;
  static final long LEASE_NANOS = 200 * MILLI_NANOS;

  final Speaker speaker;
  List<Effect> last = List.of();
  long nowNanos;

  /** What is answered for now, as last published. */
  SortedMap<String, SortedSet<ServiceIp>> answers = new TreeMap<>();

  private PeerMessage.Described told = Cast.said(0, Cast.view(0, "a"), Description.UNKNOWN);
  private final SortedMap<MemberId, Long> sequences = new TreeMap<>();

  Hand(long startNanos) {
    nowNanos = startNanos;
    speaker =
        new Speaker(
            member("a"), "a", new Speaker.Patience(SETTLE_NANOS, LEASE_NANOS), 1, startNanos);
  }

  /** Settled in a view of {@code nodes}, all of them known, on one link with a witness. */
  public static Hand settled(Plan plan, String... nodes) {
    var hand = new Hand(0);
    hand.changePlan(plan);
    hand.step(new Event.LinkSeen(link(ETH0, true, true)));
    View view = Cast.view(1, nodes);
    hand.step(new Event.ViewInstalled(view));
    hand.describeAll(view);
    hand.confirmAll();
    hand.after(SETTLE_NANOS / MILLI_NANOS);
    hand.confirmAll();
    return hand;
  }

  public List<Effect> step(Event event) {
    last = speaker.step(event, nowNanos, nowNanos);
    for (Effect effect : last) {
      if (effect instanceof Effect.Publish(var next)) {
        answers = next;
      }
      if (effect instanceof Effect.Broadcast(PeerMessage.Described said)) {
        told = said;
      } else if (effect instanceof Effect.Broadcast(PeerMessage.Extended(var said, _))) {
        told = said;
      }
    }
    return last;
  }

  /**
   * Gives the speaker a plan as the daemon does, and confirms at once that the links are configured
   * for it. These are two steps, and {@link #last} has the effects of both.
   */
  List<Effect> changePlan(Plan plan) {
    List<Effect> effects =
        new ArrayList<>(step(Cast.planChanged(plan, Cast.linkPolicy("a"), /* asked= */ true)));
    effects.addAll(step(new Event.LinksConfigured()));
    last = effects;
    return last;
  }

  /** Lets time pass at once, whatever deadlines there were in between. */
  List<Effect> after(long millis) {
    nowNanos += millis * MILLI_NANOS;
    return step(new Event.TimePassed());
  }

  /** Goes from one deadline to the next, for this long; gives the number of steps. */
  int runMillis(long millis) {
    long endNanos = nowNanos + millis * MILLI_NANOS;
    int steps = 0;
    long next = speaker.nextDeadlineNanos();
    while (next != Instants.NEVER && next - endNanos <= 0) {
      if (next - nowNanos < 0) {
        throw new AssertionError("deadline lies " + (nowNanos - next) + " ns in the past");
      }
      nowNanos = next;
      step(new Event.TimePassed());
      next = speaker.nextDeadlineNanos();
      if (next != Instants.NEVER && next - nowNanos <= 0) {
        throw new AssertionError("no progress after " + steps + " steps: " + last);
      }
      steps++;
    }
    nowNanos = endNanos;
    return steps;
  }

  /** The other members of {@code view} say in it that they are settled and usable. */
  void describeAll(View view) {
    for (MemberId other : view.members()) {
      if (!other.equals(member("a"))) {
        describe(other, view, GOOD);
      }
    }
  }

  List<Effect> describe(MemberId other, View view, Description description) {
    long sequence = sequences.merge(other, 1L, Long::sum);
    return receive(other, Cast.withFields(Cast.said(sequence, view, description)));
  }

  List<Effect> receive(MemberId from, PeerMessage message) {
    return step(new Event.MessageReceived(from, message));
  }

  /** The number of the description that was broadcast last. */
  long told() {
    return told.sequence();
  }

  /** The description that was broadcast last. */
  Description described() {
    return told.description();
  }

  /** Every other node's member confirms the description that was broadcast last. */
  public void confirmAll() {
    for (String node : List.of("b", "c", "d", "e")) {
      receive(member(node), new PeerMessage.Applied(told()));
    }
  }

  /** What is answered for on the first link. */
  public SortedSet<ServiceIp> answered() {
    return answers.getOrDefault(ETH0, Collections.emptySortedSet());
  }

  /** The notes of that kind in the last step. */
  <T extends Note> List<T> notes(Class<T> kind) {
    List<T> notes = new ArrayList<>();
    for (Effect effect : last) {
      if (effect instanceof Effect.Tell(Note note) && kind.isInstance(note)) {
        notes.add(kind.cast(note));
      }
    }
    return notes;
  }

  /** The effects of that kind in the last step. */
  <T extends Effect> List<T> effects(Class<T> kind) {
    return last.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  public SpeakerStatus status() {
    return speaker.status(Long.MAX_VALUE, nowNanos).get();
  }
}
