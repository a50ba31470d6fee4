package dev.starling.kube.model;

/**
 * Why a Node is not a candidate for a Service. The first reason that applies is reported. The core
 * checks separately whether the node has a live speaker and a usable link.
 */
public enum NodeExclusion {
  /** A speaker's Pod is bound to a Node that does not exist. */
  NO_NODE,
  /** The Node's condition {@code NetworkUnavailable} is true; see {@link NetworkHints}. */
  NETWORK_UNAVAILABLE,
  /** The Node has the label {@code node.kubernetes.io/exclude-from-external-load-balancers}. */
  EXCLUDE_LABEL,
  /** The Node is not ready, and {@link NodeRules#notReady} is set. */
  NOT_READY,
  /** The Node has the out-of-service taint, and {@link NodeRules#outOfService} is set. */
  OUT_OF_SERVICE,
  /** The Node is cordoned, and {@link NodeRules#cordoned} is set. */
  CORDONED,
  /** The Node has the annotation {@link NodeRules#drainAnnotation}. */
  DRAIN_ANNOTATION,
  /** No advertisement of the Service selects the Node. */
  NO_MATCHING_ADVERTISEMENT,
  /** The advertisements that select the Node list only invalid interface names. */
  NO_INTERFACE,
  /** The traffic policy is {@code Local}, and the Node has no servable endpoint. */
  NO_LOCAL_ENDPOINT
}
