package dev.starling.settings.config.balance;

import dev.starling.core.connections.balance.buckets.Balance;
import dev.starling.core.step.FeatureValues;
import dev.starling.settings.config.CommandValues;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.Value;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The setting {@code balance} of a service that has it on.
 *
 * @param impliesAddress whether the service has {@code address: owner} only because of it
 * @param impliesDrain whether the service has its drain time only because of it
 */
public record BalanceSettings(Balance.Group group, boolean impliesAddress, boolean impliesDrain) {
  /** The setting {@code kubernetes.balance}. */
  record OfCluster(boolean localServices) {}

  /** Returns the setting of a service; null if only its owner serves. */
  public static @Nullable BalanceSettings of(ServiceSettings service) {
    return service.features().get(BalanceSettings.class);
  }

  /** Whether a Service with {@code externalTrafficPolicy: Local} is balanced by default. */
  public static boolean coversLocalServices(@Nullable KubernetesSection kubernetes) {
    return kubernetes != null && coversLocalServices(kubernetes.features());
  }

  static boolean coversLocalServices(FeatureValues ofKubernetes) {
    OfCluster setting = ofKubernetes.get(OfCluster.class);
    return setting != null && setting.localServices;
  }

  /** Reads an annotation that turns balance on; null after {@code refusal} has got the problem. */
  public static @Nullable Boolean parseFlag(String text, Consumer<String> refusal) {
    return CommandValues.read(text, BalanceSettingsFeature.BALANCE_LOCAL, Value::flag, refusal);
  }

  /**
   * Reads whether an annotation has the hash {@code client} and not {@code flow}; null after {@code
   * refusal} has got the problem.
   */
  public static @Nullable Boolean parseHashesClient(String text, Consumer<String> refusal) {
    return CommandValues.read(text, BalanceReader.HASH, BalanceReader::readByClient, refusal);
  }
}
