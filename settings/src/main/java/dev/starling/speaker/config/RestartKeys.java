package dev.starling.speaker.config;

import dev.starling.speaker.config.assign.AssignTable;
import dev.starling.speaker.config.bgp.FrrSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the changed settings that a reload cannot apply. */
public final class RestartKeys {
  private final SpeakerSettings was;
  private final SpeakerSettings next;
  private final List<String> keys;

  private RestartKeys(SpeakerSettings was, SpeakerSettings next) {
    this.was = was;
    this.next = next;
    keys = new ArrayList<>(ReleasedViews.restartNeeded(was, next));
  }

  /**
   * Returns their keys.
   *
   * @param frrInUse from the first settings with BGP, so that a reload can add or remove BGP
   */
  public static List<String> between(
      SpeakerSettings was, SpeakerSettings next, @Nullable FrrSettings frrInUse) {
    var found = new RestartKeys(was, next);
    if (frrInUse != null && next.bgp().enabled()) {
      found.keys.addAll(frrInUse.restartNeeded(next.frr()));
    }
    found.compareKubernetes();
    if (was.detection().observers() == next.detection().observers()) {
      found.compare(Settings.DETECTION_OBSERVERS.key(), it -> it.detection().fewerObservers());
    }
    found.compare(Settings.DETECTION_HOST_PROBE.key(), it -> it.detection().hostProbe());
    return found.keys;
  }

  private void compareKubernetes() {
    compare(Settings.DEAD_NODES.key(), SpeakerSettings::deadNodes);
    compare(Settings.DEAD_NODES_ALL.key(), SpeakerSettings::deadNodesAllServices);
    compare(Settings.DEAD_NODES_BACKENDS.key(), SpeakerSettings::deadNodesBackends);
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

  private void compare(String key, Function<SpeakerSettings, Object> value) {
    if (!value.apply(was).equals(value.apply(next))) {
      keys.add(key);
    }
  }
}
