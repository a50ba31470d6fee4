package dev.starling.settings.config;

import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.BgpSettings;
import dev.starling.core.step.bgpplan.ClusterSettings;
import dev.starling.core.step.bgpplan.PeerMerge;
import dev.starling.core.step.bgpplan.Peering;
import dev.starling.core.step.time.ShortTimers;
import dev.starling.frr.model.Password;
import dev.starling.frr.model.Router;
import dev.starling.settings.config.bgp.BgpSection;
import dev.starling.settings.config.bgp.FrrSettings;
import dev.starling.settings.config.health.Fence;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All settings of a speaker, validated. The table {@link Settings} describes each of them.
 *
 * @param peers the other speakers, in the order of the file
 * @param voteOnly whether this host only counts for the quorum
 * @param keyFile as the file spells it: a relative path starts at the file's folder
 * @param kubernetes null if the file lists the peers and the services
 * @param services in the order of the file
 * @param fence null without a {@code fenceCommand}
 * @param defaults {@code prefer} and {@code failback} at the top of the file
 * @param connections the section at the top of the file; each service has what applies to it
 * @param witness empty for the default gateway of each link
 * @param restartGrace zero if a restart hands the IPs over
 * @param features what the optional features have read at the top of the file
 */
public record SpeakerSettings(
    String node,
    InetAddress bind,
    int port,
    String cluster,
    List<Peer> peers,
    boolean oneNodeCluster,
    boolean voteOnly,
    String keyFile,
    @Nullable KubernetesSection kubernetes,
    List<ServiceSettings> services,
    @Nullable Fence fence,
    Preference defaults,
    boolean failbackDamping,
    boolean serviceProbes,
    ConnectionSettings connections,
    BgpSection bgpSection,
    List<InetAddress> witness,
    boolean drain,
    Detection detection,
    Duration settle,
    Duration restartGrace,
    boolean realtime,
    Http http,
    FeatureValues features) {
  /** The default of {@code detection.stallGrace}. */
  public static final Duration STALL_GRACE = Duration.ofSeconds(3);

  /** Another speaker. */
  public record Peer(String name, InetSocketAddress address) {}

  /**
   * The section {@code detection}.
   *
   * @param fewerObservers whether {@code observers} is the default of Kubernetes, which holds only
   *     beside a member that has the setting
   */
  public record Detection(
      Duration interval,
      Duration timeout,
      int observers,
      boolean fewerObservers,
      boolean hostProbe,
      Duration stallGrace) {
    /** The default timers. The heartbeats never run faster. */
    static final Duration INTERVAL = Duration.ofMillis(50);

    static final Duration TIMEOUT = Duration.ofMillis(200);

    /** Whether this timeout is too short for heartbeats, and applies to probes of hosts instead. */
    public static boolean isShort(Duration timeout) {
      return timeout.compareTo(TIMEOUT) < 0;
    }

    /** Returns the time between two heartbeats. */
    public Duration heartbeatInterval() {
      return isShort(timeout) ? INTERVAL : Collections.max(List.of(interval, INTERVAL));
    }

    /** Returns how long a member may be silent before the view drops it. */
    public Duration viewTimeout() {
      return isShort(timeout) ? TIMEOUT : timeout;
    }

    public Optional<ShortTimers> shortTimers() {
      return isShort(timeout)
          ? Optional.of(new ShortTimers(interval.toNanos(), timeout.toNanos()))
          : Optional.empty();
    }
  }

  /** The section {@code http}. Its hosts are in lower case and have no final dot. */
  public record Http(InetSocketAddress address, List<String> hosts, boolean metricsOnly) {}

  /** Copies the lists. */
  public SpeakerSettings {
    peers = List.copyOf(peers);
    services = List.copyOf(services);
    witness = List.copyOf(witness);
  }

  /** Returns the services that this node may serve. */
  public List<ServiceSettings> ownServices() {
    return services.stream().filter(service -> service.allows(node)).toList();
  }

  /** Returns {@code kubernetes.pools}; none on hosts. */
  public List<KubernetesSection.Pool> pools() {
    return kubernetes == null ? List.of() : kubernetes.pools();
  }

  /** Whether the speakers assign IPs to Services. */
  public boolean assigns() {
    return kubernetes != null && kubernetes.assign();
  }

  /** Whether the speakers write the first key into an empty Secret. */
  public boolean generatesKey() {
    return kubernetes != null && kubernetes.generateKey();
  }

  /** Whether these settings give any service a drain. An annotation may do so too. */
  public boolean drainsConnections() {
    return kubernetes != null
        ? connections.drains() || kubernetes.featureImpliesDrain()
        : services.stream().anyMatch(it -> it.connections().drains());
  }

  /** Whether these settings give any service a drain or a reset. */
  public boolean keepsConnections() {
    return kubernetes != null
        ? connections.isOn() || kubernetes.featureImpliesDrain()
        : services.stream().anyMatch(it -> it.connections().isOn());
  }

  /** Returns the section {@code bgp} as it applies to this node. */
  public BgpSettings bgp() {
    return bgpSection.settingsOf(node);
  }

  /** Returns the sessions that the file alone gives this node. */
  public Router router() {
    return new PeerMerge(node, bind).merge(bgp(), List.of(), List.of(), Peering.NONE).router();
  }

  /** Returns the settings for BGP that need Kubernetes. */
  public ClusterSettings clusterBgp() {
    Map<String, ClusterSettings.Pool> routed = new HashMap<>();
    for (KubernetesSection.Pool pool : pools()) {
      if (pool.routes() != null) {
        routed.put(pool.name(), pool.routes());
      }
    }
    return bgpSection.clusterOf(node, routed);
  }

  /** Returns how FRR's daemons are run. */
  public FrrSettings frr() {
    return bgpSection.frr();
  }

  /** Returns these settings with the contents of this node's password files, by file name. */
  public SpeakerSettings withPasswords(Map<String, Password> passwords) {
    return with(services, bgpSection.withPasswords(passwords));
  }

  /** Returns these settings with other services. */
  public SpeakerSettings withServices(List<ServiceSettings> others) {
    return with(others, bgpSection);
  }

  private SpeakerSettings with(List<ServiceSettings> services, BgpSection bgpSection) {
    return new SpeakerSettings(
        node,
        bind,
        port,
        cluster,
        peers,
        oneNodeCluster,
        voteOnly,
        keyFile,
        kubernetes,
        services,
        fence,
        defaults,
        failbackDamping,
        serviceProbes,
        connections,
        bgpSection,
        witness,
        drain,
        detection,
        settle,
        restartGrace,
        realtime,
        http,
        features);
  }
}
