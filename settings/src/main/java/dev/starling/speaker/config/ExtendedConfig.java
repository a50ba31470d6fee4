package dev.starling.speaker.config;

import dev.starling.election.ServiceIp;
import dev.starling.frr.model.Password;
import dev.starling.frr.model.Router;
import dev.starling.speaker.config.assign.AssignSettings;
import dev.starling.speaker.config.bgp.BgpSection;
import dev.starling.speaker.config.bgp.FrrSettings;
import dev.starling.speaker.config.deadnode.DeadNodeMode;
import dev.starling.speaker.core.bgp.plan.BgpSettings;
import dev.starling.speaker.core.bgp.plan.ClusterSettings;
import dev.starling.speaker.core.bgp.plan.PeerMerge;
import dev.starling.speaker.core.bgp.plan.Peering;
import dev.starling.speaker.core.placement.Preference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * All settings of a file. {@link SpeakerConfig} is a released record and takes no new component, so
 * later settings stand beside it.
 *
 * @param defaults the settings {@code prefer} and {@code failback} at the top of the file
 * @param services the options of each service of {@code base}, by its name
 * @param routedPools those of {@code kubernetes.pools} that routers reach, by name
 * @param fewerObservers whether {@code detection.observers} is the default of Kubernetes, which
 *     holds only beside older speakers
 * @param hostProbe the setting {@code detection.hostProbe}
 * @param httpHosts the setting {@code http.hosts}, in lower case and without a final dot
 * @param restartGrace zero if a restart hands the IPs over
 * @param stallGrace the setting {@code detection.stallGrace}
 */
@Internal
public record ExtendedConfig(
    SpeakerConfig base,
    Preference defaults,
    SortedMap<String, ServiceOptions> services,
    BgpSection bgpSection,
    Map<String, ClusterSettings.Pool> routedPools,
    AssignSettings assignment,
    DeadNodeMode deadNodes,
    boolean fewerObservers,
    boolean hostProbe,
    List<String> httpHosts,
    Duration restartGrace,
    Duration stallGrace) {
  /** The default of {@code detection.stallGrace}. */
  public static final Duration STALL_GRACE = Duration.ofSeconds(3);

  /** Copies the map. */
  public ExtendedConfig {
    services = Collections.unmodifiableSortedMap(new TreeMap<>(services));
  }

  /** Returns the section {@code bgp} as it applies to this node. */
  public BgpSettings bgp() {
    return bgpSection.settingsOf(base.node());
  }

  /** Returns the sessions that the file alone gives this node. */
  public Router router() {
    PeerMerge merge = new PeerMerge(base.node(), base.bind());
    return merge.merge(bgp(), List.of(), List.of(), Peering.NONE).router();
  }

  /** Returns the settings for BGP that need Kubernetes. */
  public ClusterSettings clusterBgp() {
    return bgpSection.clusterOf(base.node(), routedPools);
  }

  /** Returns the settings for BGP on Kubernetes that differ and decide what is watched. */
  public List<String> watchesChanged(ExtendedConfig next) {
    if (base.kubernetes() == null) {
      return List.of();
    }
    if (bgp().enabled() != next.bgp().enabled()) {
      return List.of("bgp");
    }
    return clusterBgp().annotations().equals(next.clusterBgp().annotations())
        ? List.of()
        : List.of("bgp.autodiscovery[].fromAnnotations");
  }

  /** Returns the settings that differ and that the allocator and the key read only at the start. */
  public List<String> assignmentChanged(ExtendedConfig next) {
    List<String> keys = new ArrayList<>(assignment.restartNeeded(next.assignment));
    KubernetesConfig was = base.kubernetes();
    KubernetesConfig now = next.base.kubernetes();
    if (assignment.assign()
        && was != null
        && now != null
        && !was.loadBalancerClass().equals(now.loadBalancerClass())) {
      keys.add(KubernetesSettings.LOAD_BALANCER_CLASS.key());
    }
    return keys;
  }

  /** Returns the settings that differ and that the failure detector reads only at the start. */
  public List<String> detectionChanged(ExtendedConfig next) {
    List<String> keys = new ArrayList<>();
    boolean sameNumber = base.detection().observers() == next.base.detection().observers();
    if (sameNumber && fewerObservers != next.fewerObservers) {
      keys.add(Settings.DETECTION_OBSERVERS.key());
    }
    if (hostProbe != next.hostProbe) {
      keys.add(Settings.DETECTION_HOST_PROBE.key());
    }
    return keys;
  }

  /** Returns how FRR's daemons are run. */
  public FrrSettings frr() {
    return bgpSection.frr();
  }

  /** Returns these settings with the contents of this node's password files, by file name. */
  public ExtendedConfig withPasswords(Map<String, Password> passwords) {
    return new ExtendedConfig(
        base,
        defaults,
        services,
        bgpSection.withPasswords(passwords),
        routedPools,
        assignment,
        deadNodes,
        fewerObservers,
        hostProbe,
        httpHosts,
        restartGrace,
        stallGrace);
  }

  /** Whether this node keeps an IP of the service during a restart. An owner's route must move. */
  public boolean survivesRestart(SpeakerConfig.Service service) {
    return !of(service).announce().ownerOnly();
  }

  /** Returns the interfaces of one IP; none for the link that has {@code bind}. */
  public SortedSet<String> interfacesOf(SpeakerConfig.Service service, ServiceIp ip) {
    return of(service).ipInterfaces().getOrDefault(ip, service.interfaces());
  }

  /** Returns the options of a service of {@link #base}. */
  public ServiceOptions of(SpeakerConfig.Service service) {
    return Objects.requireNonNull(services.get(service.name()), service.name());
  }
}
