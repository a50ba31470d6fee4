package dev.starling.core.absence.primary.protocol;

/**
 * What a host keeps on its disk about one service, so that a boot forgets no promotion. A
 * <i>term</i> numbers a promotion.
 *
 * <p>Suppose that n2 was promoted while n1 was off, and then all hosts lose their power. Without
 * this record n1 could be promoted with its old data, and n2's writes would be lost. With it, each
 * majority has a host that knows n2's term, and refuses n1; see {@link TermHistory}.
 *
 * @param promised the last term that this host has voted for. It cannot know whether that promotion
 *     took place, so it assumes so until the holder says otherwise
 * @param served the last term in which this host has seen a primary serve
 * @param copy the number of the last term in which this host was the primary or a fit standby
 * @param sole whether this host is the last primary, and no other can be promoted without its vote
 * @param token the random number of this host's last promotion, or 0 if its application cannot be
 *     the primary, as after a demotion or a boot
 */
public record Memory(Term promised, Term served, long copy, boolean sole, long token) {
  /** The memory of a host that has never seen the service. */
  public static final Memory NONE =
      new Memory(Term.NONE, Term.NONE, /* copy= */ 0, /* sole= */ false, /* token= */ 0);

  public Memory withToken(long next) {
    return new Memory(promised, served, copy, sole, next);
  }
}
