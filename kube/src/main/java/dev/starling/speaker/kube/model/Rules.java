package dev.starling.speaker.kube.model;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * The speaker's own settings for Kubernetes, the same on every speaker or they elect differently.
 *
 * @param loadBalancerClass the class of the Services that are announced; empty for those without
 *     one
 * @param nodes which states of a Node count
 * @param policyAnnotation the annotation of a Service, or of a pool for all of its Services that
 *     lack it, whose value {@code unique} keeps a side without a majority silent; {@code available}
 *     is the default
 * @param pools for a cluster without MetalLB's kinds of objects, in any order, each name once
 */
public record Rules(
    String loadBalancerClass, NodeRules nodes, String policyAnnotation, List<OwnPool> pools) {
  /** As MetalLB does by default. */
  public static final Rules DEFAULTS =
      new Rules("", NodeRules.DEFAULTS, "starling.dev/policy", List.of());

  /** The annotation of a Service with its preferred nodes. */
  @Internal public static final String PREFER_ANNOTATION = "starling.dev/prefer";

  /** The annotation of a Service with its failback delay. */
  @Internal public static final String FAILBACK_ANNOTATION = "starling.dev/failback";

  /** The annotation of a Service that overrides {@code connections.drain}. */
  @Internal
  public static final String CONNECTIONS_DRAIN_ANNOTATION = "starling.dev/connections-drain";

  /** The annotation of a Service that overrides {@code connections.reset}. */
  @Internal
  public static final String CONNECTIONS_RESET_ANNOTATION = "starling.dev/connections-reset";

  /** The annotation of a Service that turns {@code balance} on or off. */
  @Internal public static final String BALANCE_ANNOTATION = "starling.dev/balance";

  /** The annotation of a balanced Service that chooses its hash. */
  @Internal public static final String BALANCE_HASH_ANNOTATION = "starling.dev/balance-hash";

  /** Copies the list. */
  public Rules {
    pools = List.copyOf(pools);
  }

  /**
   * Returns a value of {@link #loadBalancerClass} that stands for several; none has a line break.
   */
  @Internal
  public static String anyOf(List<String> classes) {
    return String.join("\n", classes);
  }

  List<String> classes() {
    return List.of(loadBalancerClass.split("\n", -1));
  }

  /** The names of all annotations that count, on whatever kind of object. */
  public SortedSet<String> annotations() {
    SortedSet<String> names = new TreeSet<>(SharedIps.KEYS);
    names.addAll(SharedIps.KUBE_VIP);
    names.add(SharedIps.ORIGIN);
    names.add(policyAnnotation);
    names.add(PREFER_ANNOTATION);
    names.add(FAILBACK_ANNOTATION);
    names.add(CONNECTIONS_DRAIN_ANNOTATION);
    names.add(CONNECTIONS_RESET_ANNOTATION);
    names.add(BALANCE_ANNOTATION);
    names.add(BALANCE_HASH_ANNOTATION);
    if (nodes.drainAnnotation() != null) {
      names.add(nodes.drainAnnotation());
    }
    return Collections.unmodifiableSortedSet(names);
  }
}
