package dev.starling.membership;

import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * One speaker's access to the group. Events go to a {@link Listener}. No method blocks for longer
 * than a send, except {@link #close}.
 */
public interface Membership extends AutoCloseable {
  /** This speaker's id. */
  MemberId self();

  /**
   * Joins the group in the background; the listener gets the first view. Call it once. It does
   * nothing after {@link #close}, which another thread may call.
   *
   * @param seeker is called for each absent peer in turn while the view has no quorum: 20 times a
   *     second, less often if more than ten are absent
   */
  void start(Seeker seeker);

  /**
   * Replaces the list of expected speakers, which excludes this one. An empty list evicts no
   * current member.
   */
  void expect(Collection<Peer> peers);

  /** Installs changed keys without a change of view. */
  void install(Keyring keys);

  /**
   * Signals that this process is about to pause, or that the pause is over. From its next
   * heartbeats on, its observers wait four timeouts before an alert. Its lease is not extended.
   */
  void announcePause(boolean ahead);

  /**
   * Sends to every other member of the current view, reliably and once, but unordered: a lost
   * message does not delay later ones.
   */
  void broadcast(byte[] payload);

  /** Sends to one member, like {@link #broadcast}. */
  void send(MemberId to, byte[] payload);

  /**
   * Confirms that the speaker has acted on {@code view}, which came from {@link
   * Listener#viewInstalled}. Until then, that view cannot extend the lease.
   */
  void viewTaken(View view);

  /** Sets whether the lease also needs recent contact with a quorum. Applies before it returns. */
  default void demandQuorum(QuorumDemand demand) {}

  /** Sets how stalled members are treated. A stricter lease applies before this returns. */
  default void stallPolicy(StallPolicy policy) {}

  /** Tells the detector what ARP, NDP or a witness probe has shown about a silent member. */
  default void judgeStall(MemberId member, Stall.Finding finding) {}

  /** Sends a hello to every expected speaker outside the view now, so that live ones reply. */
  void hail();

  /**
   * Until when, on {@link System#nanoTime}'s clock, this speaker may answer for its IPs: see {@link
   * dev.starling.membership.detect.Detector#leaseUntilNanos}. One volatile read.
   */
  long leaseUntilNanos();

  /** Returns the state for the status and the metrics. It is assembled on each call. */
  MembershipStatus status();

  /** Returns what is wrong between this speaker and its peers. One volatile read. */
  default List<PeerProblem> problems() {
    return List.of();
  }

  /** Returns whether a join or a merge is running. The value may be slightly stale. */
  default Activity activity() {
    return Activity.NONE;
  }

  /** An operation of the group's protocol that ends by itself within seconds. */
  enum Activity {
    /** None, or the speaker has not started, or cannot open its port. */
    NONE,
    /** The speaker is joining, and has no view yet. */
    JOINING,
    /** A merge is running, and no other view can come before its end. */
    MERGING
  }

  /** Leaves the group within about a second, and notifies the members if it can. */
  @Override
  void close();

  /**
   * Refreshes the kernel's neighbour entry of a peer. The entry of an unreachable peer fails, and
   * the kernel retries only once a second (RFC 4861, section 10: RETRANS_TIMER; the same for ARP).
   * Without a refresh, datagrams wait that long after a partition heals. Called on any thread; must
   * not block.
   */
  @FunctionalInterface
  interface Seeker {
    /** A hello to {@code peer} is about to be sent. */
    void seek(InetAddress peer);
  }

  /** Receives the group's events. Called on many threads, never two at once; must not block. */
  interface Listener {
    /** {@code view} was installed at {@code nanos}. */
    void viewInstalled(View view, long nanos);

    /** A member's {@link #broadcast} or {@link #send}. */
    void messageReceived(MemberId from, byte[] payload, long nanos);

    /**
     * The detector suspects {@code member}, so a view without it should follow.
     *
     * @param lastHeardNanos when it last acknowledged a heartbeat of this speaker, or 0 if this
     *     speaker is not its observer
     * @param silent whether more than half of its observers sent alerts, which proves that its
     *     lease had ended. Otherwise its port is closed, its kernel is silent or its observers are
     *     unreachable, and its lease may be valid for as long as any member observes it
     */
    void suspected(MemberId member, long lastHeardNanos, boolean silent, long nanos);

    /**
     * The last {@link #suspected} is withdrawn: {@code member} has replied, or the evidence has
     * expired.
     */
    default void unsuspected(MemberId member, long nanos) {}

    /**
     * A member's kernel has reported the port of {@code member} closed: the host lives, and the
     * process has probably crashed. Comes before the view without it, and may be repeated.
     */
    default void portClosed(MemberId member, long nanos) {}

    /** An observed member is late, is stalled, or has ceased to be so; see {@link Stall.Phase}. */
    default void stallChanged(Stall stall) {}

    /** These observed members answer no echo request. Replaces the last set. */
    default void echoUnanswered(Set<MemberId> members) {}

    /** A heartbeat has come from {@code member}, which is not in the view. Repeated. */
    default void signOfLife(MemberId member, long nanos) {}

    /**
     * An observer of {@code subject} has installed a view without it. May come before that view.
     *
     * @param view the sequence number of the view
     * @param heardNanos no earlier than when the observer last heard the subject
     */
    default void dropped(MemberId subject, MemberId observer, long view, long heardNanos) {}

    /** An expected speaker outside of the view was heard, and hears this one. */
    void outsiderHeard(Outsider outsider, long nanos);

    /**
     * A valid lease now ends sooner than {@link Membership#leaseUntilNanos} last returned, for
     * example after a view change or an observer's alert. A thread that sleeps until the old end
     * must read it again. Not called when a lease merely expires.
     */
    default void leaseShortened(long nanos) {}
  }

  /**
   * A speaker outside the view, and the view that it reports.
   *
   * @param member its id
   * @param view the id of its view
   * @param viewSize how many members that view has
   */
  record Outsider(MemberId member, ViewId view, int viewSize) {}
}
