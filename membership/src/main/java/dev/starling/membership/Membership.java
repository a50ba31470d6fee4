package dev.starling.membership;

import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * The group of speakers as one of them sees it. What happens in it is told to a {@link Listener};
 * nothing here blocks for longer than a send.
 */
public interface Membership extends AutoCloseable {
  /** This speaker's own life. */
  MemberId self();

  /**
   * Joins the group, in the background: the first view comes to the listener. Call once; after
   * {@link #close}, which may come on another thread, it does nothing.
   *
   * @param seeker is asked for one absent peer after the other while the view has no majority of
   *     the expected speakers: 20 times a second, less often where more than ten are absent
   */
  void start(Seeker seeker);

  /**
   * The other speakers that ought to exist, without this one. Replaces the last list at once; an
   * empty list keeps nobody out that is a member already.
   */
  void expect(Collection<Peer> peers);

  /** Takes up a changed set of keys without a change of membership. */
  void install(Keyring keys);

  /**
   * Tells the observers that this process is about to stand still, or that this is over. From its
   * next probes on they bear its silence for four timeouts. Its permit lasts no longer for it.
   */
  void announcePause(boolean ahead);

  /**
   * Sends to every other member of the current view: reliably and once, but in no order. A message
   * waits for none before it that was lost.
   */
  void broadcast(byte[] payload);

  /** Sends to one member, like {@link #broadcast}. */
  void send(MemberId to, byte[] payload);

  /**
   * This speaker acts by {@code view} from now on, as told by {@link Listener#viewInstalled}. Only
   * then may its permit be longer than the one it had before that view.
   */
  void viewTaken(View view);

  /** Makes the permit depend on a quorum lease before it returns, or ends that. */
  @Internal
  default void demandQuorum(QuorumDemand demand) {}

  /** Sets how stalled members are treated. A stricter lease applies before this returns. */
  @Internal
  default void stallPolicy(StallPolicy policy) {}

  /** Takes what the speaker has found out about a silent member. */
  @Internal
  default void judgeStall(MemberId member, Stall.Finding finding) {}

  /** Greets every expected speaker outside of the view at once: one that lives is then heard. */
  void hail();

  /**
   * Until when, on {@link System#nanoTime}'s clock, this speaker may answer for its IPs: see {@link
   * dev.starling.membership.detect.Detector#permitUntilNanos}. One volatile read.
   */
  long permitUntilNanos();

  /** What a person or a metric wants to know; assembled on each call. */
  MembershipStatus status();

  /** Returns what is wrong between this speaker and its peers. One volatile read. */
  @Internal
  default List<Problem> problems() {
    return List.of();
  }

  /** Returns the state of the host probe, by node name. */
  @Internal
  default HostProbeStatus<String> hostProbe() {
    return HostProbeStatus.off();
  }

  /** Returns what the group's protocol is in the middle of, as of a moment ago. */
  @Internal
  default Activity activity() {
    return Activity.NONE;
  }

  /** An operation of the group's protocol that ends by itself within seconds. */
  @Internal
  enum Activity {
    /** None, or the speaker has not started, or cannot open its port. */
    NONE,
    /** It has no view yet. */
    JOINING,
    /** A merge is running, and no other view can come before its end. */
    MERGING
  }

  /** Leaves the group, telling it so where it can, within about a second. */
  @Override
  void close();

  /**
   * Makes the kernel find a peer again. While a peer is out of reach its neighbour entry fails, and
   * the kernel asks for it once a second only (RFC 4861, section 10: RETRANS_TIMER; the same for
   * ARP): datagrams wait for that long after a split has healed. Called on any thread; must not
   * block.
   */
  @FunctionalInterface
  interface Seeker {
    /** A hello to {@code peer} is about to be sent. */
    void seek(InetAddress peer);
  }

  /** Hears of what happens. Called on many threads, never two at once; must only hand over. */
  interface Listener {
    /** A view is in force from {@code nanos} on. */
    void viewInstalled(View view, long nanos);

    /** A member's {@link #broadcast} or {@link #send}. */
    void messageReceived(MemberId from, byte[] payload, long nanos);

    /**
     * Enough observers report {@code member}, or it has crashed: a view without it should follow.
     *
     * @param lastHeardNanos when it last answered this speaker, or 0 where this one did not watch
     * @param silent whether enough observers have said that they heard nothing of it for a timeout:
     *     it had no permit then. Otherwise its host's kernel said that nobody listens there, or all
     *     who should confirm the silence are out of reach: it may have a permit for as long as
     *     anybody observes it
     */
    void suspected(MemberId member, long lastHeardNanos, boolean silent, long nanos);

    /**
     * The last {@link #suspected} is taken back: {@code member} has answered, or not enough report
     * it.
     */
    default void unsuspected(MemberId member, long nanos) {}

    /**
     * A member's kernel has reported the port of {@code member} closed: the host lives, and the
     * process has probably crashed. Comes before the view without it, and may be repeated.
     */
    @Internal
    default void portClosed(MemberId member, long nanos) {}

    /** The silence of an observed member has entered another phase. */
    @Internal
    default void stallChanged(Stall stall) {}

    /** These observed members answer no echo request. Replaces the last set. */
    @Internal
    default void echoUnanswered(Set<MemberId> members) {}

    /** A heartbeat has come from {@code member}, which is not in the view. Repeated. */
    @Internal
    default void signOfLife(MemberId member, long nanos) {}

    /**
     * An observer of {@code subject} has installed a view without it. May come before that view.
     *
     * @param view the sequence number of the view
     * @param heardNanos no earlier than when the observer last heard the subject
     */
    @Internal
    default void dropped(MemberId subject, MemberId observer, long view, long heardNanos) {}

    /** An expected speaker outside of the view was heard, and hears this one. */
    void outsiderHeard(Outsider outsider, long nanos);

    /**
     * A permit that is held ends sooner than {@link Membership#permitUntilNanos} has said until
     * now: with a view, or because an observer is less patient than this speaker. Whoever sleeps
     * until the old end must look again. What only runs out is not told.
     */
    default void permitShortened(long nanos) {}
  }

  /**
   * What a speaker outside of the view says of its own.
   *
   * @param member its life
   * @param view its view
   * @param viewSize how many members that view has
   */
  record Outsider(MemberId member, ViewId view, int viewSize) {}
}
