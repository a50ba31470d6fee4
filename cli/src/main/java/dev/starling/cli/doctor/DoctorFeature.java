package dev.starling.cli.doctor;

import dev.starling.cli.doctor.rules.Capability;
import dev.starling.cli.doctor.rules.Finding;
import dev.starling.cli.doctor.rules.HostFacts;
import dev.starling.cli.doctor.rules.Right;
import dev.starling.cli.doctor.rules.SpeakerView;
import dev.starling.cli.doctor.rules.Target;
import dev.starling.kube.client.ApiConnection;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What an optional feature adds to {@code starling doctor}. Each default adds nothing. */
public interface DoctorFeature {
  /**
   * What a feature needs of the API server.
   *
   * @param findings what the feature has noticed while it worked that out
   */
  record ApiNeeds(List<Right> rights, List<Finding> findings) {
    public static final ApiNeeds NONE = new ApiNeeds(List.of(), List.of());
  }

  /**
   * How an operator grants a right.
   *
   * @param command does that in a shell
   */
  record Grant(String remedy, String command) {}

  /**
   * Adds the capabilities that the feature needs, each with the purpose that a finding names.
   *
   * @param services those that this node may own
   */
  default void addCapabilities(
      SpeakerSettings config, List<ServiceSettings> services, Map<Capability, String> needed) {}

  /**
   * Whether the feature makes the owner of this service a router, whose replies may take any link.
   */
  default boolean makesRouter(ServiceSettings service) {
    return false;
  }

  /**
   * Examines this host's network for the service IPs in {@code targets}.
   *
   * @param makesRouter whether {@link #makesRouter} of any feature holds for a service
   */
  default List<Finding> examineNetwork(
      SpeakerSettings config,
      HostFacts host,
      List<Target> targets,
      Predicate<ServiceSettings> makesRouter)
      throws IOException {
    return List.of();
  }

  /** Returns what to say about a running speaker whose connections have no problem. */
  default List<Finding> connectionFindings(SpeakerView view) {
    return List.of();
  }

  /** Returns the rights that the feature needs, for which it may have to ask the API server. */
  default ApiNeeds apiNeeds(SpeakerSettings config, ApiConnection api) throws IOException {
    return ApiNeeds.NONE;
  }

  /** Returns how to give {@code user} a right of the feature; null if a plain role will do. */
  default @Nullable Grant grantOf(Right right, String user, String daemonSet) {
    return null;
  }
}
