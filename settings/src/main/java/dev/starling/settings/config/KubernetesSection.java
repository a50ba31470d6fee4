package dev.starling.settings.config;

import dev.starling.core.step.FeatureValues;
import dev.starling.core.step.bgpplan.ClusterSettings;
import dev.starling.settings.config.assign.PoolOptions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The section {@code kubernetes}: a cluster supplies the peers and the services.
 *
 * @param kubeconfig null for the access of a Pod
 * @param secret empty for none
 * @param loadBalancerClasses sorted and at least one; an empty text for Services without a class
 * @param excludeInterfaces regular expressions, all of which compile
 * @param autoRotate null for never
 * @param featureImpliesDrain whether an optional feature gives Services a connection drain
 * @param features what the optional features have read in this section
 */
public record KubernetesSection(
    String namespace,
    @Nullable String kubeconfig,
    String metallbNamespace,
    String podSelector,
    String secret,
    List<String> loadBalancerClasses,
    NodeStates nodeStates,
    @Nullable String drainAnnotation,
    List<String> excludeInterfaces,
    List<Pool> pools,
    boolean status,
    boolean events,
    @Nullable String cacheFile,
    @Nullable Duration autoRotate,
    boolean assign,
    boolean externalIps,
    boolean generateKey,
    boolean avoidDeadPods,
    boolean ping,
    BestEffort bestEffort,
    boolean featureImpliesDrain,
    FeatureValues features) {

  /** The features that are on only by the installation's default, so their obstacles are notes. */
  public record BestEffort(boolean connections, boolean ping) {}

  /**
   * Which states of a Node count.
   *
   * @param cordonedLast null if that depends on whether an IP's connections drain
   */
  public record NodeStates(
      boolean ignoreExcludeLabel,
      boolean notReady,
      boolean outOfService,
      boolean cordoned,
      @Nullable Boolean cordonedLast) {}

  /**
   * An element of {@code kubernetes.pools}.
   *
   * @param addresses prefixes and ranges, in MetalLB's syntax
   * @param interfaces empty for all
   * @param routes null if routers do not reach the pool
   * @param features what the optional features have read in the pool
   */
  public record Pool(
      String name,
      List<String> addresses,
      List<String> interfaces,
      boolean unique,
      PoolOptions options,
      ClusterSettings.@Nullable Pool routes,
      FeatureValues features) {}
}
