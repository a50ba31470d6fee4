package dev.starling.ipam.syntax;

/** What is wrong with an object, and the consequence. */
public enum FaultReason {
  /** Neither a prefix nor a range of addresses; the pool lacks this range. */
  NO_RANGE,
  /** The prefix length is longer than the address, or no number; the pool lacks this range. */
  PREFIX_LENGTH,
  /** The range ends before it starts; the pool lacks this range. */
  RANGE_REVERSED,
  /** The range starts in one family and ends in the other; the pool lacks this range. */
  RANGE_OF_TWO_FAMILIES,
  /** The range overlaps another; an IP in both belongs to the pool whose name sorts first. */
  RANGE_OVERLAPS,
  /** The pool has no range that could be read. */
  POOL_WITHOUT_RANGES,
  /** The operator is none of In, NotIn, Exists, DoesNotExist; the selector matches nothing. */
  SELECTOR_OPERATOR,
  /** In and NotIn need values, the others must have none; the selector matches nothing. */
  SELECTOR_VALUES,
  /** The label key is invalid; the selector matches nothing. */
  SELECTOR_KEY,
  /** The label value is invalid; the selector matches nothing. */
  SELECTOR_VALUE,
  /** The selector has too many requirements or values; it matches nothing. */
  SELECTOR_TOO_LARGE,
  /** The weight is not 1 to 100; the preference is left out. */
  WEIGHT,
  /** The interface name is invalid and is ignored. A list without valid names selects none. */
  INTERFACE_NAME,
  /** The policy annotation is invalid; the pool's policy applies, or else {@code available}. */
  POLICY,
  /** The Pod's host IP is unusable and is ignored; its speaker still counts for the quorum. */
  HOST_ADDRESS,
  /** The name is empty or longer than the API allows; the object is left out. */
  NAME,
  /** A list exceeds its entry in {@link Limits}; the excess is ignored. */
  TOO_MANY,
  /** The annotation {@code prefer} is no list of node names; it is ignored. */
  PREFER,
  /** A preferred node is no Node of the cluster; the rest of the list applies. */
  PREFER_NODE,
  /** The annotation {@code failback} is neither a duration nor {@code never}; it is ignored. */
  FAILBACK,
  /**
   * An older Service shares an IP and has another {@code prefer} or {@code failback}, which wins.
   */
  PLACEMENT_CONFLICT,
  /** An annotation for connections or balance is invalid or cannot apply; it is ignored. */
  CONNECTIONS
}
