package dev.starling.kube.deadnode.marks.rules;

/**
 * This speaker's authority, read just before a decision.
 *
 * @param leader whether it has settled and is the oldest member of its view
 */
public record Authority(boolean leader, boolean majority, boolean permit) {
  /** The standing of a speaker that may do nothing. */
  public static final Authority NONE =
      new Authority(/* leader= */ false, /* majority= */ false, /* permit= */ false);
}
