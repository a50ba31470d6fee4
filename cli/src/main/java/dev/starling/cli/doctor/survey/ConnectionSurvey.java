package dev.starling.cli.doctor.survey;

import dev.starling.cli.doctor.rules.ConnectionCheck;
import dev.starling.cli.doctor.rules.Finding;
import dev.starling.cli.doctor.rules.SpeakerView;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.Family;
import dev.starling.netfilter.Obstacle;
import dev.starling.netfilter.Obstacles;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.host.Container;
import dev.starling.settings.host.Sysctls;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Gathers the facts for {@link ConnectionCheck}. */
final class ConnectionSurvey {
  private ConnectionSurvey() {}

  /** A running speaker lists its obstacles among its problems. */
  static List<Finding> findings(SpeakerSettings config, @Nullable SpeakerView view)
      throws IOException {
    if (view != null) {
      return ConnectionCheck.ofSpeaker(view);
    }
    Obstacle obstacle = obstacle(config).orElse(null);
    return List.of(
        obstacle == null && config.drainsConnections()
            ? ConnectionCheck.withoutSpeaker()
            : ConnectionCheck.ofKernel(obstacle));
  }

  /** A full table drops clients, whichever program has turned conntrack on. */
  static List<Finding> table() {
    return ConnectionCheck.ofTable(sysctl("count"), sysctl("max"), Container.isUnprivileged());
  }

  private static Optional<Obstacle> obstacle(SpeakerSettings config) throws IOException {
    Set<Family> drained = EnumSet.noneOf(Family.class);
    config.services().stream()
        .filter(service -> service.connections().drains())
        .forEach(service -> service.ips().forEach(ip -> drained.add(Family.of(ip))));
    boolean kubernetes = config.kubernetes() != null;
    if (kubernetes && config.drainsConnections()) {
      drained.add(Family.of(new ServiceIp(config.bind())));
    }
    Optional<Obstacle> obstacle = Obstacles.ofKernel(drained);
    return kubernetes && obstacle.isEmpty() ? Obstacles.ofDataPlane() : obstacle;
  }

  private static long sysctl(String name) {
    return Sysctls.ofThisHost("netfilter/nf_conntrack_" + name);
  }
}
