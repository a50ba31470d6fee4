package dev.starling.core.announce.l2;

import static dev.starling.core.step.time.Instants.NEVER;

import dev.starling.core.Silence;
import dev.starling.core.announce.l2.DuplicateProbeState.Phase;
import dev.starling.core.ownership.ClaimRequest;
import dev.starling.core.step.time.Delays;
import dev.starling.core.step.time.Instants;
import dev.starling.core.step.time.ListeningClock;
import dev.starling.election.ServiceIp;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an IP is free, by probing the segment with ARP or NDP. {@link SegmentCheck} asks
 * it before a speaker without a quorum claims an IP.
 *
 * <p>Suppose that a firewall separates n3's speaker from the others, while clients still reach all
 * nodes. n3 wins every IP in its own view, and would answer beside the owner n1. So n3 first sends
 * a <i>round</i> of up to three probes. n1 replies, and n3 stays silent. n3 repeats the round to
 * notice when n1 dies. It also probes the IPs that it has claimed, because it may miss another
 * host's announcement. Each IP is in one of three phases:
 *
 * <pre>
 * PROBING    not claimed, no reply so far        a silent round:  CLEAR   a reply: ELSEWHERE
 * ELSEWHERE  not claimed, another host answers   a silent round:  CLEAR
 * CLEAR      claimed, or about to be             a foreign claim: ELSEWHERE
 * </pre>
 *
 * <p>In three cases one silent round does not free an IP:
 *
 * <ul>
 *   <li>This speaker was late or had a backlog, so the reply may be unread or dropped. It repeats
 *       the round, but at most three times, or an overload would prevent every failover.
 *   <li>A host outside the view has served the IP. A second round follows half a second later,
 *       because the first may have fallen into an outage of this node.
 *   <li>One of the {@link LargeOwners} may have the IP. That host must be gone, or the IP must stay
 *       unanswered for {@link LargeOwners#SILENCE_NANOS}, in several rounds.
 * </ul>
 *
 * <p>If two speakers claim at the same moment, the lower MAC address wins, and probes again soon
 * after. If another host claims an IP that this speaker has answered for a while, that host wins:
 * it has a quorum, or has missed the replies.
 *
 * <p>The state is bounded by the number of IPs, and {@link DuplicateProbeQueue} limits the rate.
 * The caller's times come from the {@link ListeningClock}. See {@code DuplicateAddressProbeTest}
 * and {@code LargeOwnersTest}.
 */
public final class DuplicateAddressProbe {
  /** A round is unanswered if no reply has arrived one gap after its last probe. */
  private static final int PROBES = 3;

  /** The first wait between two rounds. It doubles up to one of the two limits below. */
  static final long WAIT_MIN_NANOS = 125_000_000L;

  /** The longest wait between two rounds while another host answers for the IP. */
  static final long ELSEWHERE_MAX_NANOS = 1_000_000_000L;

  /** The longest wait between two rounds while this speaker answers for the IP. */
  static final long CLAIMED_MAX_NANOS = 10_000_000_000L;

  /** Two claims within this time count as simultaneous, and the lower MAC address wins. */
  static final long SAME_MOMENT_NANOS = 100_000_000L;

  /** IPs found free within this time are claimed together, because an election visits all IPs. */
  static final long BATCH_NANOS = 50_000_000L;

  /** With thousands of IPs a batch lasts this long for each, so that elections stay few. */
  private static final long BATCH_PER_IP_NANOS = 50_000L;

  /** A round whose timeout is handled this late may have missed its reply, and is repeated. */
  private static final long LATE_NANOS = 20_000_000L;

  private static final int LATE_ROUNDS_MAX = 3;

  /** The unanswered rounds that free an IP while one of the {@link LargeOwners} may have it. */
  private static final int SILENT_ROUNDS = 3;

  /** The wait between two of the {@link #SILENT_ROUNDS}. */
  private static final long RETRY_NANOS = 250_000_000L;

  /**
   * The wait before a second round, when a host outside the view falls silent. After a short outage
   * that host has resumed by then, and after a longer one this speaker knows that it was cut off
   * itself.
   */
  static final long SECOND_ROUND_NANOS = 500_000_000L;

  private final SortedMap<ServiceIp, DuplicateProbeState> checks = new TreeMap<>();
  private final ClaimReportThrottle reportThrottle = new ClaimReportThrottle();
  private final NavigableSet<DuplicateProbeState> scheduled = new TreeSet<>();
  private final DuplicateProbeQueue waiting = new DuplicateProbeQueue();

  /** The IPs whose second or third probe of a round is to be sent. */
  private List<ServiceIp> repeated = new ArrayList<>();

  private final SplittableRandom jitter;
  private final ListeningClock clock;
  private final PauseDetector pauses = new PauseDetector();
  private final LargeOwners largeOwners = new LargeOwners();
  private long batchEndNanos = NEVER;

  /** Whether an IP has become free, and {@link #changes} has not grown for it yet. */
  private boolean cleared;

  private Set<ServiceIp> onCards = Set.of();
  private long election;
  private long changes;
  private int answeredElsewhere;
  private int newlyWanted;

  /** How many more unanswered IPs free all others, or 0 if each needs its own round. */
  private int sampleLeft;

  /**
   * Creates an idle probe.
   *
   * @param seed of the jitter, which must differ between speakers
   */
  public DuplicateAddressProbe(long seed, ListeningClock clock) {
    this.clock = clock;
    jitter = new SplittableRandom(seed);
  }

  /**
   * Sets the IPs that an owner adds to its network card ({@code address: link}). They are probed
   * without a back-off, because a dead speaker's kernel answers until the address lifetime ends.
   */
  void onCards(Set<ServiceIp> ips) {
    onCards = ips;
  }

  /** Returns a counter that grows whenever the result of {@link #requestClaim} may have changed. */
  public long changes() {
    return changes;
  }

  /** Returns how many IPs are not claimed because another host answers for them. */
  public int answeredElsewhere() {
    return answeredElsewhere;
  }

  /** Returns why the probes forbid a claim of the IP, or null if they do not. */
  @Nullable Silence silenceOf(ServiceIp ip) {
    DuplicateProbeState check = checks.get(ip);
    if (check == null || check.isClear()) {
      return null;
    }
    return check.phase == Phase.ELSEWHERE ? Silence.ANSWERED_ELSEWHERE : Silence.ASKING;
  }

  /** Returns the MAC address of the host whose answers keep this speaker from an IP, or null. */
  @Nullable String answeredElsewhereBy(ServiceIp ip) {
    DuplicateProbeState check = checks.get(ip);
    return check != null && check.phase == Phase.ELSEWHERE ? check.answeredBy : null;
  }

  /** Whether the IP's first round of probes is still running. */
  boolean isInFirstRound(ServiceIp ip) {
    DuplicateProbeState check = checks.get(ip);
    return check != null && check.phase == Phase.PROBING;
  }

  /** Makes {@link #changes} grow when the IP's first round ends, even if a host answers. */
  void watchFirstRound(ServiceIp ip) {
    DuplicateProbeState check = checks.get(ip);
    if (check != null) {
      check.awaited = true;
    }
  }

  /** Discards all probes, when the speaker needs none for its claims. */
  public void forget() {
    checks.clear();
    scheduled.clear();
    waiting.clear();
    repeated.clear();
    largeOwners.clear();
    answeredElsewhere = 0;
    sampleLeft = 0;
    cleared = false;
  }

  /** Resets the back-offs: a host that answered may have left, or may be a member now. */
  public void viewInstalled(long nowNanos) {
    for (DuplicateProbeState check : checks.values()) {
      check.waitNanos = WAIT_MIN_NANOS;
      if (check.phase == Phase.ELSEWHERE && check.probes == 0) {
        at(check, nowNanos);
      }
    }
  }

  /** Discards the results for {@code ips}, which must pass a new probe before they are claimed. */
  public void probeAgain(List<ServiceIp> ips) {
    ips.stream().map(ip -> checks.get(ip)).filter(Objects::nonNull).forEach(this::restart);
    changes++;
  }

  /**
   * Probes for each claimed IP at once, and leaves it claimed meanwhile.
   *
   * @return false if the IPs are too many for one burst, so that an overlap would last
   */
  boolean verify(long nowNanos) {
    List<DuplicateProbeState> claimed =
        checks.values().stream().filter(each -> each.claimed).toList();
    for (DuplicateProbeState check : claimed) {
      check.probes = 0;
      check.waitNanos = WAIT_MIN_NANOS / 4;
      at(check, nowNanos);
    }
    return claimed.size() <= DuplicateProbeQueue.BURST;
  }

  /** Gives up the ties just won, because a host of a larger group may not yield in them. */
  void concedeTies(long nowNanos) {
    checks.values().stream()
        .filter(it -> it.claimed && it.tieWonNanos != NEVER)
        .filter(it -> nowNanos - it.tieWonNanos < SAME_MOMENT_NANOS)
        .forEach(it -> markAnsweredElsewhere(it, nowNanos));
  }

  /**
   * Begins an election. {@link #end} forgets each IP that was not passed to {@link #requestClaim}.
   */
  public void begin() {
    election++;
    newlyWanted = 0;
  }

  /**
   * Assumes that an unheard host owns many IPs, if this election wants more than one burst of
   * probes. Call it before {@link #end} if the missing nodes may be a quorum: the same view change
   * keeps the owner among them busy, so it may miss the whole first burst.
   */
  void presumeLargeOwner(long nowNanos) {
    if (newlyWanted > DuplicateProbeQueue.BURST) {
      largeOwners.presume(clock.when(nowNanos));
    }
  }

  /**
   * Lets one unanswered burst stand for all IPs, because the missing speakers seem to be dead. Any
   * answer ends that. Otherwise each thousand IPs would wait a second longer.
   */
  void trustSample() {
    sampleLeft = DuplicateProbeQueue.BURST;
  }

  /** Ends an election, and forgets the IPs that it did not request. */
  public void end() {
    List<DuplicateProbeState> unrequested =
        checks.values().stream().filter(each -> each.election != election).toList();
    for (DuplicateProbeState check : unrequested) {
      answeredElsewhere -= check.phase == Phase.ELSEWHERE ? 1 : 0;
      scheduled.remove(check);
      waiting.remove(check.ip);
      checks.remove(check.ip);
    }
  }

  /**
   * Registers an IP that the election gives to this speaker, and starts to probe it if it is new.
   * Returns whether the probes allow a claim.
   *
   * @param claimable whether nothing else delays the claim
   */
  public boolean requestClaim(
      ServiceIp ip, ClaimRequest.Previous previous, boolean claimable, long nowNanos) {
    boolean continues = previous != ClaimRequest.Previous.UNKNOWN && claimable;
    DuplicateProbeState check = checks.get(ip);
    if (check == null) {
      check = new DuplicateProbeState(ip);
      checks.put(ip, check);
      if (continues) {
        check.phase = Phase.CLEAR;
        check.claimed = true;
        check.claimedNanos = clock.when(nowNanos) - SAME_MOMENT_NANOS;
        at(check, nowNanos + WAIT_MIN_NANOS);
      } else {
        newlyWanted++;
        startProbing(check);
      }
    } else if (check.claimed && !continues) {
      restart(check);
    }
    check.election = election;
    boolean claims = claimable && check.isClear();
    if (claims && !check.claimed) {
      check.claimedNanos = clock.when(nowNanos);
    }
    if (claims && previous == ClaimRequest.Previous.HANDED_OVER) {
      check.ignoreClaimsUntilNanos = clock.when(nowNanos) + Delays.DRAIN_NANOS;
      at(check, nowNanos + Delays.DRAIN_NANOS);
    }
    check.claimed = claims;
    return check.isClear();
  }

  /**
   * Records which host has answered for the IP; call it before {@link #heard}. Only a host outside
   * the view gets a second round of probes when it falls silent.
   */
  void answeredBy(ServiceIp ip, String mac, boolean member, boolean lastOwner, long nowNanos) {
    DuplicateProbeState check = checks.get(ip);
    if (check != null) {
      check.answeredBy = mac;
      // Any other host must answer twice: it may be a speaker that yielded at once.
      check.needsSecondRound |= lastOwner || (check.phase == Phase.ELSEWHERE && check.probes > 0);
      check.needsSecondRound &= !member;
      if (!member) {
        largeOwners.heard(mac, ip, clock.when(nowNanos));
      }
    }
  }

  /**
   * Records that another host has claimed the IP, or answered for it.
   *
   * @param lower whether that host wins a tie, as it does with a lower MAC address
   * @return false if this speaker must release the IP
   */
  public boolean heard(ServiceIp ip, boolean lower, long nowNanos) {
    reportThrottle.reported(ip, nowNanos);
    sampleLeft = 0;
    DuplicateProbeState check = checks.get(ip);
    if (check == null) {
      return true;
    }
    if (!check.claimed) {
      if (check.probes > 0 || check.lateRounds > 0 || check.silentRounds > 0 || check.isClear()) {
        markAnsweredElsewhere(check, nowNanos);
      }
      return true;
    }
    if (check.ignoreClaimsUntilNanos != NEVER
        && check.ignoreClaimsUntilNanos - clock.when(nowNanos) > 0) {
      // Ignore the claim: a draining owner answers until it gets this speaker's acknowledgement.
      return true;
    }
    long tieLeftNanos = check.claimedNanos + SAME_MOMENT_NANOS - clock.when(nowNanos);
    if (lower || tieLeftNanos <= 0) {
      markAnsweredElsewhere(check, nowNanos);
      return false;
    }
    check.probes = 0;
    check.tieWonNanos = nowNanos;
    // Probe sooner than usual: both hosts answer meanwhile, and probes may be lost.
    check.waitNanos = WAIT_MIN_NANOS / 2;
    at(check, nowNanos + tieLeftNanos);
    return true;
  }

  /** Delays the next probe for a yielded IP, so that a peer that yielded too claims it first. */
  void standBack(ServiceIp ip) {
    DuplicateProbeState check = Objects.requireNonNull(checks.get(ip));
    // The due time has the jitter that separates two speakers that both stand back.
    at(check, check.dueNanos + SECOND_ROUND_NANOS);
  }

  /**
   * Advances the probes that are due, and judges the rounds that have ended.
   *
   * @param alone whether this speaker has no observer, so that a pause does not end its lease
   */
  public void evaluate(boolean alone, long nowNanos) {
    boolean silenced = pauses.isLong(clock.when(nowNanos));
    boolean paused = pauses.hasPaused(alone, nowNanos, clock.when(nowNanos));
    pauses.noteStep(alone, nowNanos, clock.when(nowNanos));
    if (paused) {
      // A busy host has many short pauses, which a peer's second round outlasts.
      boolean keeps = !silenced && verify(nowNanos);
      checks.values().stream()
          .filter(it -> it.isClear() && !(keeps && it.claimed))
          .forEach(this::restart);
      checks.values().forEach(each -> each.silentRounds = 0);
      changes++;
    }
    if (largeOwners.expire(clock.gaps(), clock.when(nowNanos))) {
      clearOrphans(nowNanos);
    }
    while (!scheduled.isEmpty() && Instants.hasCome(scheduled.first().dueNanos, nowNanos)) {
      DuplicateProbeState check = scheduled.removeFirst();
      if (check.probes == 0) {
        enqueue(check);
      } else if (nowNanos - check.firstNanos >= PROBES * Delays.PROBE_GAP_NANOS) {
        unanswered(check, nowNanos);
      } else {
        repeat(check, nowNanos);
      }
    }
    if (cleared && (batchEndNanos == NEVER || nowNanos - batchEndNanos >= 0)) {
      cleared = false;
      batchEndNanos = nowNanos + Math.max(BATCH_NANOS, checks.size() * BATCH_PER_IP_NANOS);
      changes++;
    }
  }

  /** Returns the IPs to probe now, and records their probes as sent. */
  public List<ServiceIp> dueProbes(long nowNanos) {
    List<ServiceIp> probes = repeated;
    repeated = new ArrayList<>();
    for (ServiceIp ip = waiting.first(); ip != null; ip = waiting.first()) {
      DuplicateProbeState check =
          Objects.requireNonNull(checks.get(ip), "what is forgotten is not asked for");
      long quietUntilNanos = reportThrottle.endsNanos(ip, nowNanos);
      if (quietUntilNanos - nowNanos > 0) {
        // Postpone the probe, because the capture's rate limit would suppress its reply.
        waiting.remove(ip);
        at(check, quietUntilNanos);
      } else if (waiting.tryAcquire(nowNanos)) {
        waiting.remove(ip);
        check.probes = 1;
        check.firstNanos = nowNanos;
        check.gaps = clock.gaps();
        at(check, nowNanos + Delays.PROBE_GAP_NANOS);
        probes.add(ip);
      } else {
        break;
      }
    }
    return probes;
  }

  public long deadlineNanos() {
    long next = scheduled.isEmpty() ? NEVER : scheduled.first().dueNanos;
    next = Instants.earlier(next, waiting.deadlineNanos());
    return cleared ? Instants.earlier(next, batchEndNanos) : next;
  }

  private void repeat(DuplicateProbeState check, long nowNanos) {
    // Under the rate limit, first probes go before repetitions of the same or a lower priority.
    if (waiting.isFreeFor(reason(check)) && waiting.tryAcquire(nowNanos)) {
      repeated.add(check.ip);
    }
    check.probes++;
    at(check, check.firstNanos + Math.min(check.probes, PROBES) * Delays.PROBE_GAP_NANOS);
  }

  private void unanswered(DuplicateProbeState check, long nowNanos) {
    boolean tooLate = nowNanos - check.firstNanos > PROBES * Delays.PROBE_GAP_NANOS + LATE_NANOS;
    check.probes = 0;
    if ((tooLate || check.gaps != clock.gaps()) && check.lateRounds < LATE_ROUNDS_MAX) {
      check.lateRounds++;
      enqueue(check);
      return;
    }
    check.lateRounds = 0;
    if (!check.isClear() && largeOwners.mayOwn(check.answeredBy)) {
      if (check.silentRounds++ == 0) {
        check.silentSinceNanos = check.firstNanos;
      }
      if (check.silentRounds < SILENT_ROUNDS
          || nowNanos - check.silentSinceNanos < LargeOwners.SILENCE_NANOS) {
        at(check, nowNanos + RETRY_NANOS);
        return;
      }
    } else if (check.phase == Phase.ELSEWHERE
        && check.needsSecondRound
        && check.silentRounds == 0) {
      check.needsSecondRound = false;
      at(check, nowNanos + SECOND_ROUND_NANOS);
      return;
    }
    boolean endsSample = check.phase == Phase.PROBING && sampleLeft > 0 && --sampleLeft == 0;
    clear(check, nowNanos);
    if (endsSample) {
      checks.values().stream()
          .filter(it -> it.phase == Phase.PROBING)
          .forEach(it -> free(it, nowNanos));
    }
  }

  /*
   * Frees the unanswered IPs of a vanished large owner at once. Probing them again would take a
   * second for each thousand IPs.
   */
  private void clearOrphans(long nowNanos) {
    for (DuplicateProbeState check : checks.values()) {
      check.needsSecondRound = false;
      if (check.silentRounds > 0 && !largeOwners.mayOwn(check.answeredBy)) {
        free(check, nowNanos);
      }
    }
  }

  private void free(DuplicateProbeState check, long nowNanos) {
    waiting.remove(check.ip);
    check.probes = 0;
    clear(check, nowNanos);
  }

  private void clear(DuplicateProbeState check, long nowNanos) {
    boolean again = check.isClear();
    check.waitNanos = again ? Math.min(2 * check.waitNanos, CLAIMED_MAX_NANOS) : WAIT_MIN_NANOS;
    cleared |= !again;
    enter(check, Phase.CLEAR);
    at(check, nowNanos + check.waitNanos);
  }

  private void markAnsweredElsewhere(DuplicateProbeState check, long nowNanos) {
    boolean again = check.phase == Phase.ELSEWHERE && !onCards.contains(check.ip);
    check.waitNanos = again ? Math.min(2 * check.waitNanos, ELSEWHERE_MAX_NANOS) : WAIT_MIN_NANOS;
    // Add jitter after yielding an IP. Two speakers that yielded to each other, as on two links,
    // must not keep probing in lockstep.
    long jitterNanos = check.claimed ? jitter.nextLong(WAIT_MIN_NANOS) : 0;
    check.probes = 0;
    check.claimed = false;
    changes += check.isClear() || check.awaited ? 1 : 0;
    check.awaited = false;
    enter(check, Phase.ELSEWHERE);
    waiting.remove(check.ip);
    at(check, nowNanos + check.waitNanos + jitterNanos);
  }

  private void restart(DuplicateProbeState check) {
    check.claimed = false;
    enter(check, Phase.PROBING);
    startProbing(check);
  }

  private void startProbing(DuplicateProbeState check) {
    scheduled.remove(check);
    check.probes = 0;
    enqueue(check);
  }

  private void enqueue(DuplicateProbeState check) {
    waiting.add(check.ip, reason(check));
  }

  private DuplicateProbeQueue.Reason reason(DuplicateProbeState check) {
    // While no host answers, retries get a lower priority, so that other IPs get their first round.
    if (check.silentRounds > 0 && !largeOwners.anyHeardAfter(clock.when(check.firstNanos))) {
      return DuplicateProbeQueue.Reason.ELSEWHERE;
    }
    return switch (check.phase) {
      case PROBING -> DuplicateProbeQueue.Reason.WANTED;
      case ELSEWHERE -> DuplicateProbeQueue.Reason.ELSEWHERE;
      case CLEAR -> DuplicateProbeQueue.Reason.CLAIMED;
    };
  }

  private void enter(DuplicateProbeState check, Phase next) {
    answeredElsewhere +=
        (next == Phase.ELSEWHERE ? 1 : 0) - (check.phase == Phase.ELSEWHERE ? 1 : 0);
    check.phase = next;
    check.needsSecondRound &= next == Phase.ELSEWHERE;
    check.lateRounds = 0;
    check.silentRounds = 0;
  }

  private void at(DuplicateProbeState check, long nanos) {
    scheduled.remove(check);
    check.dueNanos = nanos;
    scheduled.add(check);
  }
}
