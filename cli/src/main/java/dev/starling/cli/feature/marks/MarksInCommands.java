package dev.starling.cli.feature.marks;

import dev.starling.cli.doctor.rules.Right;
import dev.starling.cli.feature.CommandFeature;
import dev.starling.kube.client.ApiConnection;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.marks.DeadNodeMode;
import dev.starling.settings.config.marks.MarkSettings;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Adds to the commands the setting {@code kubernetes.deadNodes}, which marks the Pods of a dead
 * node as not ready.
 */
public final class MarksInCommands implements CommandFeature {
  @Override
  public List<String> summary(SpeakerSettings config) {
    MarkSettings marks = MarkSettings.of(config);
    if (marks.mode() == DeadNodeMode.IGNORE) {
      return List.of();
    }
    return List.of(
        "dead nodes: their Pods are "
            + (marks.mode() == DeadNodeMode.MARK ? "marked as not ready" : "only logged")
            + ", for Services that "
            + (marks.allServices() ? "do not opt out" : "opt in")
            + (marks.backends() ? ", including backends" : ""));
  }

  @Override
  public ApiNeeds apiNeeds(SpeakerSettings config, ApiConnection api) throws IOException {
    return MarkRights.needs(config, api);
  }

  @Override
  public @Nullable Grant grantOf(Right right, String user, String daemonSet) {
    return MarkRights.grantOf(right, user, daemonSet);
  }
}
