package dev.starling.kube.model;

import org.jspecify.annotations.Nullable;

/**
 * Which states of a Node exclude it from announcing any Service. They are how an operator takes a
 * node out of service through Kubernetes, for example by the drain annotation. The {@link Resolver}
 * applies them to each Node.
 *
 * <p>Readiness and cordons are ignored by default. The speakers find a dead node themselves, far
 * sooner than Kubernetes, and a node that is not ready may only have lost the API server. {@code
 * ResolverTest.eachNodeRuleExcludesByItsOwnReason} shows each rule.
 *
 * @param ignoreExcludeLabel whether to ignore the label {@code
 *     node.kubernetes.io/exclude-from-external-load-balancers}, which MetalLB honours by default
 * @param notReady whether to exclude a Node that is not ready; MetalLB does not
 * @param outOfService whether to exclude a Node with the out-of-service taint; MetalLB does not
 * @param cordoned whether to exclude a cordoned Node. MetalLB 0.15.0 dropped this rule, because it
 *     silenced single-node clusters during upgrades
 * @param drainAnnotation an annotation that excludes a Node unless it is {@code false}, or null
 */
public record NodeRules(
    boolean ignoreExcludeLabel,
    boolean notReady,
    boolean outOfService,
    boolean cordoned,
    @Nullable String drainAnnotation) {
  /** As MetalLB does by default. */
  public static final NodeRules DEFAULTS =
      new NodeRules(
          /* ignoreExcludeLabel= */ false,
          /* notReady= */ false,
          /* outOfService= */ false,
          /* cordoned= */ false,
          null);

  private static final String EXCLUDE_LABEL =
      "node.kubernetes.io/exclude-from-external-load-balancers";
  private static final String OUT_OF_SERVICE_TAINT = "node.kubernetes.io/out-of-service";
  private static final String TRUE = "True";

  /** Returns why the Node is excluded for all Services, or null. Missing conditions are ignored. */
  @Nullable NodeExclusion exclusionOf(KubeNode node) {
    if (NetworkHints.isSetOn(node)) {
      return NodeExclusion.NETWORK_UNAVAILABLE;
    }
    if (!ignoreExcludeLabel && node.labels().containsKey(EXCLUDE_LABEL)) {
      return NodeExclusion.EXCLUDE_LABEL;
    }
    if (notReady && !node.conditions().getOrDefault("Ready", TRUE).equals(TRUE)) {
      return NodeExclusion.NOT_READY;
    }
    if (outOfService && node.taints().contains(OUT_OF_SERVICE_TAINT)) {
      return NodeExclusion.OUT_OF_SERVICE;
    }
    if (cordoned && node.unschedulable()) {
      return NodeExclusion.CORDONED;
    }
    String drain = drainAnnotation == null ? null : node.annotations().get(drainAnnotation);
    return drain == null || drain.equals("false") ? null : NodeExclusion.DRAIN_ANNOTATION;
  }
}
