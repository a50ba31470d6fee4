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
 * @param serving whether this host's {@code onClaim} has succeeded, and no demotion has begun since
 */
public record Memory(
    Term promised, Term served, long copy, boolean sole, long token, boolean serving) {
  /** The memory of a host that has never seen the service, or has lost its disk. */
  public static final Memory NONE =
      new Memory(
          Term.NONE,
          Term.NONE,
          /* copy= */ 0,
          /* sole= */ false,
          /* token= */ 0,
          /* serving= */ false);

  /** Whether the host has no record. That does not show that there has been no primary. */
  public boolean isBlank() {
    return promised.number() == 0;
  }

  /** Whether the host holds the last term that was promised or served. */
  public boolean names(String host) {
    return promised.isHeldBy(host) || served.isHeldBy(host);
  }

  /** Returns the memory of a host whose name has changed. */
  public Memory renamed(String from, String to) {
    return new Memory(
        promised.renamed(from, to), served.renamed(from, to), copy, sole, token, serving);
  }

  /** Returns what a copy of this memory tells another host: the terms, and nothing of its data. */
  public Memory ofAnotherHost() {
    return NONE.withPromise(promised).withServed(served);
  }

  public Memory withToken(long next) {
    return new Memory(promised, served, copy, sole, next, serving && next != 0);
  }

  Memory withPromise(Term next) {
    return new Memory(next, served, copy, sole, token, serving);
  }

  Memory withServed(Term next) {
    return new Memory(promised, next, copy, sole, token, serving);
  }

  Memory withCopy(long next) {
    return new Memory(promised, served, next, sole, token, serving);
  }

  Memory withSole(boolean next) {
    return new Memory(promised, served, copy, next, token, serving);
  }

  Memory withServing(boolean next) {
    return new Memory(promised, served, copy, sole, token, next);
  }

  /** Returns the memory of the holder of a new term. */
  Memory holding(Term term) {
    return new Memory(term, term, term.number(), sole, token, serving);
  }
}
