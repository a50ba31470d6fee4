package dev.starling.settings.config;

import dev.starling.settings.config.assign.AssignTable;
import dev.starling.settings.config.bgp.FrrSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the changed settings that a reload cannot apply. */
public final class RestartKeys {
  private final SpeakerSettings was;
  private final SpeakerSettings next;
  private final List<String> keys = new ArrayList<>();

  private RestartKeys(SpeakerSettings was, SpeakerSettings next) {
    this.was = was;
    this.next = next;
  }

  /**
   * Returns their keys.
   *
   * @param frrInUse from the first settings with BGP, so that a reload can add or remove BGP
   */
  public static List<String> between(
      SpeakerSettings was, SpeakerSettings next, @Nullable FrrSettings frrInUse) {
    var found = new RestartKeys(was, next);
    found.compareSpeaker();
    found.compareCluster();
    if (frrInUse != null && next.bgp().enabled()) {
      found.keys.addAll(frrInUse.restartNeeded(next.frr()));
    }
    SettingsFeatures.ALL.forEach(feature -> feature.compareForRestart(found::compare));
    found.compareWatches();
    if (was.detection().observers() == next.detection().observers()) {
      found.compare(Settings.DETECTION_OBSERVERS.key(), it -> it.detection().fewerObservers());
    }
    return found.keys;
  }

  private void compareSpeaker() {
    compare(Settings.NODE.key(), SpeakerSettings::node);
    compare(Settings.BIND.key(), SpeakerSettings::bind);
    compare(Settings.PORT.key(), SpeakerSettings::port);
    compare(Settings.CLUSTER.key(), SpeakerSettings::cluster);
    compare(Settings.ONE_NODE_CLUSTER.key(), SpeakerSettings::oneNodeCluster);
    compare(Settings.VOTE_ONLY.key(), SpeakerSettings::voteOnly);
    compare(Settings.DETECTION_INTERVAL.key(), it -> it.detection().interval());
    compare(Settings.DETECTION_TIMEOUT.key(), it -> it.detection().timeout());
    compare(Settings.DETECTION_OBSERVERS.key(), it -> it.detection().observers());
    compare(Settings.SETTLE.key(), SpeakerSettings::settle);
    compare(Settings.REALTIME.key(), SpeakerSettings::realtime);
    compare(Settings.HTTP_ADDRESS.key(), it -> it.http().address().getAddress());
    compare(Settings.HTTP_PORT.key(), it -> it.http().address().getPort());
  }

  private void compareCluster() {
    compare(Settings.KUBERNETES, it -> it.kubernetes() != null);
    compareSection(KubernetesSettings.NAMESPACE, KubernetesSection::namespace);
    compareSection(KubernetesSettings.METALLB_NAMESPACE, KubernetesSection::metallbNamespace);
    compareSection(KubernetesSettings.POD_SELECTOR, KubernetesSection::podSelector);
    compareSection(KubernetesSettings.SECRET, KubernetesSection::secret);
    compareSection(KubernetesSettings.KUBECONFIG, KubernetesSection::kubeconfig);
    compareSection(KubernetesSettings.DRAIN_ANNOTATION, KubernetesSection::drainAnnotation);
    compareSection(KubernetesSettings.STATUS, KubernetesSection::status);
    compareSection(KubernetesSettings.EVENTS, KubernetesSection::events);
    compareSection(KubernetesSettings.AUTO_ROTATE, KubernetesSection::autoRotate);
    compareSection(KubernetesSettings.CACHE_FILE, KubernetesSection::cacheFile);
  }

  private void compareWatches() {
    // These two decide which objects are watched.
    if (was.kubernetes() != null && was.bgp().enabled() != next.bgp().enabled()) {
      keys.add("bgp");
    } else if (was.kubernetes() != null) {
      compare("bgp.autodiscovery[].fromAnnotations", it -> it.clusterBgp().annotations());
    }
    compare(AssignTable.ASSIGN.key(), SpeakerSettings::assigns);
    compare(AssignTable.GENERATE_KEY.key(), SpeakerSettings::generatesKey);
    if (was.assigns() && next.kubernetes() != null) {
      boolean several = next.kubernetes().loadBalancerClasses().size() > 1;
      compare(
          (several
                  ? KubernetesSettings.LOAD_BALANCER_CLASSES
                  : KubernetesSettings.LOAD_BALANCER_CLASS)
              .key(),
          it -> Objects.requireNonNull(it.kubernetes()).loadBalancerClasses());
    }
  }

  private void compareSection(
      Setting setting, Function<KubernetesSection, @Nullable Object> value) {
    if (was.kubernetes() != null
        && next.kubernetes() != null
        && !Objects.equals(value.apply(was.kubernetes()), value.apply(next.kubernetes()))) {
      keys.add(setting.key());
    }
  }

  /** Adds {@code key} if its value differs between the old and the new settings. */
  private void compare(String key, Function<SpeakerSettings, Object> value) {
    if (!value.apply(was).equals(value.apply(next))) {
      keys.add(key);
    }
  }
}
