package dev.starling.speaker.loop;

import dev.starling.core.Event;
import dev.starling.core.step.wire.PeerMessageCodec;
import dev.starling.membership.MemberId;
import dev.starling.membership.Membership;
import dev.starling.membership.Stall;
import dev.starling.membership.View;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What the membership tells, as events. An outsider repeats itself, so that may be lost. */
public final class MembershipEvents implements Membership.Listener {
  private final EventQueue queue;
  private final Consumer<View> onView;
  private BiPredicate<MemberId, byte[]> diverted = (_, _) -> false;
  private List<Membership.Listener> observers = List.of();

  public MembershipEvents(EventQueue queue) {
    this(queue, _ -> {});
  }

  /** Runs {@code onView} before it posts a view. */
  public MembershipEvents(EventQueue queue, Consumer<View> onView) {
    this.onView = onView;
    this.queue = queue;
  }

  /** Offers each message to {@code receiver} first; the core gets those that it declines. */
  public MembershipEvents divertingTo(BiPredicate<MemberId, byte[]> receiver) {
    diverted = receiver;
    return this;
  }

  /** Also tells {@code observer} of views, suspicions and closed ports. It must only hand over. */
  public MembershipEvents observedBy(Membership.Listener observer) {
    observers = Stream.concat(observers.stream(), Stream.of(observer)).toList();
    return this;
  }

  @Override
  public void viewInstalled(View view, long nanos) {
    onView.accept(view);
    observers.forEach(each -> each.viewInstalled(view, nanos));
    queue.post(new Event.ViewInstalled(view));
  }

  @Override
  public void messageReceived(MemberId from, byte[] payload, long nanos) {
    if (!diverted.test(from, payload)) {
      queue.post(new Event.MessageReceived(from, PeerMessageCodec.parse(payload)));
    }
  }

  @Override
  public void suspected(MemberId member, long lastHeardNanos, boolean silent, long nanos) {
    queue.post(new Event.Suspected(member, lastHeardNanos, silent));
    observers.forEach(each -> each.suspected(member, lastHeardNanos, silent, nanos));
  }

  @Override
  public void unsuspected(MemberId member, long nanos) {
    queue.post(new Event.Unsuspected(member));
    observers.forEach(each -> each.unsuspected(member, nanos));
  }

  /** A lost report only delays a takeover. */
  @Override
  public void dropped(MemberId subject, MemberId observer, long view, long heardNanos) {
    queue.offer(new Event.Dropped(subject, observer, view, heardNanos));
  }

  @Override
  public void portClosed(MemberId member, long nanos) {
    observers.forEach(each -> each.portClosed(member, nanos));
    queue.offer(new Event.PortClosed(member));
  }

  @Override
  public void echoUnanswered(Set<MemberId> members) {
    queue.post(new Event.EchoUnanswered(members));
  }

  @Override
  public void stallChanged(Stall stall) {
    queue.post(new Event.StallChanged(stall));
  }

  @Override
  public void signOfLife(MemberId member, long nanos) {
    queue.offer(new Event.SignOfLife(member));
  }

  @Override
  public void outsiderHeard(Membership.Outsider outsider, long nanos) {
    queue.offer(new Event.OutsiderHeard(outsider));
  }

  /** Wakes the loop, which looks at its permit at each turn. */
  @Override
  public void leaseShortened(long nanos) {
    queue.ask(() -> {});
  }
}
