package dev.starling.speaker.metrics;

import dev.starling.election.Subnet;
import dev.starling.ipam.AllocatorStatus;
import dev.starling.membership.HostProbeStatus;
import dev.starling.membership.Problem;
import dev.starling.speaker.announce.bgp.BgpReport;
import dev.starling.speaker.apps.health.CheckState;
import dev.starling.speaker.apps.health.CheckStatus;
import dev.starling.speaker.apps.hooks.ApplicationStatus;
import dev.starling.speaker.apps.hooks.HookStatus;
import dev.starling.speaker.core.FlightRecord;
import dev.starling.speaker.core.Note;
import dev.starling.speaker.core.Silence;
import dev.starling.speaker.core.SpeakerState;
import dev.starling.speaker.core.SpeakerStatus;
import dev.starling.speaker.core.restart.Grace;
import dev.starling.speaker.kube.deadnode.rules.MarkerStatus;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Counts the core's notes, and reads all other numbers from their sources at each scrape. Safe for
 * any thread: {@link #note} is the loop's, scrapes come on the HTTP server's.
 */
public final class SpeakerMetrics {
  /** The kinds that a busy queue drops. Prometheus sees no increase in a series that is new. */
  private static final List<String> DROPPABLE =
      List.of("ForeignClaim", "OutsiderHeard", "Question", "WitnessHeard");

  private final MetricSources sources;
  private final Supplier<List<Problem>> problems;
  private final Supplier<Map<String, List<Subnet>>> subnets;
  private final Supplier<ApplicationStatus> applications;
  private final EventCounters counters = new EventCounters();
  private final LinkHistory links = new LinkHistory();
  private final FlightQueue flights = new FlightQueue();
  private final long startMillis = System.currentTimeMillis();
  private @Nullable Exposition exposition;
  private volatile LongSupplier addressErrors = () -> 0;
  private volatile Supplier<List<Grace>> graces = List::of;
  private volatile Supplier<HostProbeStatus<String>> hostProbe = HostProbeStatus::off;
  private volatile Supplier<BgpReport> bgp = () -> BgpReport.NONE;
  private volatile Supplier<@Nullable AllocatorStatus> allocator = () -> null;
  private volatile Supplier<@Nullable MarkerStatus> deadNodes = () -> null;

  /** Reads from {@code sources} at each scrape. */
  public SpeakerMetrics(MetricSources sources) {
    this(sources, List::of, Map::of, () -> ApplicationStatus.NONE);
  }

  /** {@code subnets} returns the subnets in which the node has an address, by link. */
  @Internal
  public SpeakerMetrics(
      MetricSources sources,
      Supplier<List<Problem>> problems,
      Supplier<Map<String, List<Subnet>>> subnets,
      Supplier<ApplicationStatus> applications) {
    this.applications = applications;
    this.sources = sources;
    this.problems = problems;
    this.subnets = subnets;
    for (SpeakerState state : SpeakerState.values()) {
      counters.add(Metrics.STATE_CHANGES, 0, word(state));
    }
    for (FlightRecord.Cause cause : FlightRecord.Cause.values()) {
      counters.add(Metrics.CLAIMS, 0, word(cause));
    }
    counters.add(Metrics.VIEWS, 0, "change");
    counters.add(Metrics.VIEWS, 0, "merge");
    counters.add(Metrics.CONFIG_RELOADS, 0, "applied");
    counters.add(Metrics.CONFIG_RELOADS, 0, "refused");
    counters.add(Metrics.SUSPICIONS, 0);
    counters.add(Metrics.RELEASES, 0);
    counters.add(Metrics.PERMIT_LOST, 0);
    counters.add(Metrics.BAD_MESSAGES, 0);
  }

  /** Reads the number of failed netlink operations from {@code source} at each scrape. */
  @Internal
  public void countAddressErrors(LongSupplier source) {
    addressErrors = source;
  }

  /** Reads the peers' restart graces from {@code source} at each scrape. */
  @Internal
  public void readGraces(Supplier<List<Grace>> source) {
    graces = source;
  }

  /** Reads the state of the host probe from {@code source} at each scrape. */
  @Internal
  public void readHostProbe(Supplier<HostProbeStatus<String>> source) {
    hostProbe = source;
  }

  /** Reads the state of BGP and BFD from {@code source} at each scrape. */
  @Internal
  public void readBgp(Supplier<BgpReport> source) {
    bgp = source;
  }

  /** Reads the state of the allocator from {@code source} at each scrape; null means none. */
  @Internal
  public void readAllocator(Supplier<@Nullable AllocatorStatus> source) {
    allocator = source;
  }

  /** Reads the marks on dead nodes' Pods from {@code source} at each scrape; null means none. */
  @Internal
  public void readDeadNodes(Supplier<@Nullable MarkerStatus> source) {
    deadNodes = source;
  }

  /** Counts a note. */
  public void note(Note note) {
    switch (note) {
      case Note.StateChanged changed -> counters.add(Metrics.STATE_CHANGES, 1, word(changed.to()));
      case Note.ViewInstalled view ->
          counters.add(Metrics.VIEWS, 1, view.merge() ? "merge" : "change");
      case Note.Suspected suspected -> counters.add(Metrics.SUSPICIONS, 1);
      case Note.Claimed claimed -> counters.add(Metrics.CLAIMS, 1, word(claimed.cause()));
      case Note.Released released -> counters.add(Metrics.RELEASES, 1);
      case Note.Failover(FlightRecord flight) -> flights.add(flight);
      case Note.PermitChanged changed -> counters.add(Metrics.PERMIT_LOST, changed.held() ? 0 : 1);
      case Note.LinkChanged changed -> links.changed(changed.link(), changed.usable());
      case Note.ConflictHeard conflict -> links.conflict(conflict.link());
      case Note.ConfigurationApplied applied -> counters.add(Metrics.CONFIG_RELOADS, 1, "applied");
      case Note.BadMessage bad -> counters.add(Metrics.BAD_MESSAGES, 1);
      case Note.UnknownMember unknown -> {}
      case Note.AnsweredElsewhere answered -> {}
      case Note.DrainFinished finished -> {}
      case Note.GraceEnded ended -> counters.add(RestartMetrics.ENDED, 1, word(ended.reason()));
      case Note.StallEnded ended -> StallMetrics.count(ended, counters);
      case Note.GraceBegan _, Note.StallBegan _, Note.GraceUnsupported _ -> {}
    }
  }

  /** Counts a configuration that was refused. */
  public void configRefused() {
    counters.add(Metrics.CONFIG_RELOADS, 1, "refused");
  }

  /** All metrics, in Prometheus' text format 0.0.4. */
  public synchronized String scrape() {
    // Read before the status, so that a link that appears in between is not taken for gone.
    Set<String> gone = links.names();
    SpeakerStatus status = sources.status().get();
    status.links().forEach(link -> gone.remove(link.name()));
    links.forget(gone);
    Sample sample = new Sample();
    counters.copyTo(sample);
    speaker(sample, status);
    NeededLinks needed = new NeededLinks(status.links(), subnets.get());
    ips(sample, status, needed);
    links(sample, status, needed);
    frames(sample);
    RestartMetrics.sample(graces.get(), sample);
    HostProbeMetrics.sample(hostProbe.get(), sample);
    BgpMetrics.sample(bgp.get(), sample);
    AssignMetrics.sample(allocator.get(), sample);
    DeadNodeMetrics.sample(deadNodes.get(), sample);
    applications(sample, applications.get());
    sources
        .datagramsDropped()
        .get()
        .forEach((reason, count) -> sample.set(Metrics.DATAGRAMS_DROPPED, count, reason));
    DROPPABLE.forEach(kind -> sample.set(Metrics.LOST, 0, kind));
    sources.lost().get().forEach((kind, count) -> sample.set(Metrics.LOST, count, kind));
    problems.get().forEach(each -> sample.set(Metrics.PROBLEMS, 1, each.cause(), each.peer()));
    sources.keyHolders().get().forEach((id, count) -> sample.set(Metrics.KEY_HOLDERS, count, id));
    sample.set(Metrics.ADDRESS_ERRORS, addressErrors.getAsLong());
    sample.set(Metrics.QUEUE_DEPTH, sources.queueDepth().getAsLong());
    sample.set(Metrics.STRAINED, sources.strained().getAsBoolean() ? 1 : 0);
    sample.set(Metrics.CONFIG_REFUSED, sources.refused().getAsBoolean() ? 1 : 0);
    sample.set(Metrics.LOOP_LAG, sources.loopLagNanos().getAsLong() / 1e9);
    KubernetesNumbers cluster = sources.kubernetes().get();
    if (cluster != null) {
      kubernetes(sample, cluster);
    }
    if (exposition == null) {
      exposition = new Exposition();
    }
    flights.drain().forEach(exposition::record);
    return exposition.text(sample);
  }

  private void kubernetes(Sample sample, KubernetesNumbers cluster) {
    cluster
        .connected()
        .forEach((kind, is) -> sample.set(Metrics.KUBERNETES_WATCHING, is ? 1 : 0, kind));
    cluster.objects().forEach((kind, count) -> sample.set(Metrics.KUBERNETES_OBJECTS, count, kind));
    cluster
        .leftOut()
        .forEach((kind, count) -> sample.set(Metrics.KUBERNETES_LEFT_OUT, count, kind));
    cluster
        .requests()
        .forEach((verb, count) -> sample.set(Metrics.KUBERNETES_REQUESTS, count, verb));
    sample.set(Metrics.KUBERNETES_SNAPSHOTS, cluster.snapshots());
    cluster
        .writes()
        .forEach(
            (key, count) -> {
              int slash = key.indexOf('/');
              sample.set(
                  Metrics.KUBERNETES_WRITES,
                  count,
                  key.substring(0, Math.max(slash, 0)),
                  key.substring(slash + 1));
            });
    cluster
        .notAnnounced()
        .forEach((reason, count) -> sample.set(Metrics.NOT_ANNOUNCED, count, reason));
  }

  private void speaker(Sample sample, SpeakerStatus status) {
    for (SpeakerState state : SpeakerState.values()) {
      sample.set(Metrics.STATE, status.state() == state ? 1 : 0, word(state));
    }
    sample.set(Metrics.START_TIME, startMillis / 1e3);
    sample.set(Metrics.PERMIT_HELD, status.permit().held() ? 1 : 0);
    SpeakerStatus.ViewStatus view = status.view();
    sample.set(Metrics.VIEW_MEMBERS, view == null ? 0 : view.members().size());
    sample.set(Metrics.EXPECTED, status.expected());
  }

  private void links(Sample sample, SpeakerStatus status, NeededLinks needed) {
    for (SpeakerStatus.LinkStatus link : status.links()) {
      String name = link.name();
      LinkHistory.Entry history = links.seen(name, link.usable());
      sample.set(Metrics.LINK_USABLE, link.usable() ? 1 : 0, name);
      sample.set(Metrics.LINK_NEEDED, history.wasUsable() || needed.contains(name) ? 1 : 0, name);
      sample.set(Metrics.LINK_CHANGES, history.changes(), name);
      sample.set(Metrics.CONFLICTS, history.conflicts(), name);
    }
  }

  private void ips(Sample sample, SpeakerStatus status, NeededLinks needed) {
    long owned = 0;
    Map<Silence, Long> unowned = new EnumMap<>(Silence.class);
    // Once only: each IP is ranked when it is read.
    for (SpeakerStatus.IpStatus ip : status.ips()) {
      needed.add(ip);
      if (ip.owned()) {
        owned++;
        sample.set(Metrics.IP_OWNED, 1, ip.service(), ip.ip());
      }
      // An owner may be silent, too: somebody else on its link answers for the IP.
      if (ip.owner() == null && ip.silence() != null) {
        unowned.merge(ip.silence(), 1L, Long::sum);
      }
    }
    sample.set(Metrics.OWNED_IPS, owned);
    sample.set(Metrics.SERVICE_IPS, status.ips().size());
    for (Silence silence : Silence.values()) {
      sample.set(Metrics.UNOWNED_IPS, unowned.getOrDefault(silence, 0L), word(silence));
    }
  }

  private static void applications(Sample sample, ApplicationStatus status) {
    for (CheckStatus check : status.checks()) {
      String service = check.service();
      CheckState state = check.state();
      boolean passing = state.verdict().state().isGood();
      sample.set(Metrics.CHECK_PASSING, passing ? 1 : 0, service, check.name());
      sample.set(Metrics.CHECK_RUNS, state.passes(), service, check.name(), "passed");
      sample.set(Metrics.CHECK_RUNS, state.failures(), service, check.name(), "failed");
      sample.set(Metrics.CHECK_DURATION, state.tookNanos() / 1e9, service, check.name());
    }
    for (HookStatus hook : status.commands()) {
      String service = hook.service();
      sample.set(Metrics.COMMAND_FAILED, hook.hasFailed() ? 1 : 0, service, hook.command());
      sample.set(Metrics.COMMAND_RUNS, hook.successes(), service, hook.command(), "succeeded");
      sample.set(Metrics.COMMAND_RUNS, hook.failures(), service, hook.command(), "failed");
    }
  }

  private void frames(Sample sample) {
    for (MetricSources.Count count : sources.answered().get()) {
      sample.set(Metrics.FRAMES_ANSWERED, count.value(), count.link(), count.label());
    }
    for (MetricSources.Count count : sources.dropped().get()) {
      sample.set(Metrics.FRAMES_DROPPED, count.value(), count.link(), count.label());
    }
    sample.set(Metrics.ANNOUNCEMENTS, sources.announcements().getAsLong());
  }

  static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
