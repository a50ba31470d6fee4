package dev.starling.frr.model;

import org.jspecify.annotations.Nullable;

/** A TCP MD5 password. Only {@link #reveal} returns it. */
public final class Password {
  private static final int LENGTH_MAX = 80;

  private final String text;

  /** Takes 1 to 80 printable ASCII characters without a blank. */
  public Password(String text) {
    NumberRanges.check("the length of the password", text.length(), 1, LENGTH_MAX);
    if (!text.chars().allMatch(each -> each > ' ' && each <= '~')) {
      throw new IllegalArgumentException(
          "the password has a blank, a control character or a character outside ASCII");
    }
    this.text = text;
  }

  /** Returns the text, for a command to FRR only. */
  public String reveal() {
    return text;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Password password && text.equals(password.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  @Override
  public String toString() {
    return "(hidden)";
  }
}
