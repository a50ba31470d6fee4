package dev.starling.kube.deadnode.marks.rules;

/**
 * Whether this speaker may mark a dead node's Pods as not ready. The daemon reads it just before
 * each decision, and {@link Marker} needs all three conditions.
 *
 * <p>Suppose that n3 is cut off from n1 and n2, but still reaches the API server. It finds both
 * dead, and would mark their healthy Pods. The need for a majority prevents that. The lease covers
 * a leader that has been evicted and does not know it yet.
 *
 * @param leader whether it has settled and is the oldest member of its view
 * @param majority whether its view has a quorum of the expected speakers
 * @param permit whether its lease is valid, so that the others cannot have evicted it for silence
 */
public record Authority(boolean leader, boolean majority, boolean permit) {
  /** The authority of a speaker that may do nothing. */
  public static final Authority NONE =
      new Authority(/* leader= */ false, /* majority= */ false, /* permit= */ false);
}
