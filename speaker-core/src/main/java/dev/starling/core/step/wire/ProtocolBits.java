package dev.starling.core.step.wire;

import java.util.List;

/**
 * What a speaker says about its protocol in a description. {@link Protocol#of} names the release.
 *
 * <p>The bits are kept as they came, because they may be those of a later release. When this
 * speaker relays a description from n1 to n3, n3 must get the bits that only n1 and n3 know.
 *
 * @param words sets of {@link #WIDTH} bits, in ascending order. A speaker sends one; the wire
 *     allows any number
 */
public record ProtocolBits(List<Long> words) {
  /** The bits of a sender that says nothing about its protocol. */
  public static final ProtocolBits NONE = new ProtocolBits(List.of());

  /** The number of bits in a word. */
  static final int WIDTH = 40;

  /** Copies the list. */
  public ProtocolBits {
    words = List.copyOf(words);
  }
}
