package dev.starling.frr.model;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A BGP community (RFC 1997) of two numbers, or a large community (RFC 8092) of three. */
public record Community(List<Long> parts) implements Comparable<Community> {
  private static final Pattern FORM =
      Pattern.compile("(large:[0-9]{1,10}:)?[0-9]{1,10}:[0-9]{1,10}");
  private static final int LARGE_PARTS = 3;

  public Community {
    parts = List.copyOf(parts);
    Ranges.check("the number of parts of a community", parts.size(), 2, LARGE_PARTS);
    long max = parts.size() == LARGE_PARTS ? Ranges.UNSIGNED_32_MAX : Ranges.UNSIGNED_16_MAX;
    parts.forEach(part -> Ranges.check("a part of the community", part, 0, max));
  }

  /** Reads {@code 65000:1} or {@code large:65000:1:2}. */
  public static Community parse(String text) {
    if (!FORM.matcher(text).matches()) {
      throw new IllegalArgumentException("a community has the form 65000:1 or large:65000:1:2");
    }
    return new Community(
        Stream.of(text.replace("large:", "").split(":", -1)).map(Long::valueOf).toList());
  }

  public boolean isLarge() {
    return parts.size() == LARGE_PARTS;
  }

  /** Returns the numbers, as FRR takes them. */
  public String numbers() {
    return parts.stream().map(String::valueOf).collect(Collectors.joining(":"));
  }

  @Override
  public int compareTo(Community other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public String toString() {
    return (isLarge() ? "large:" : "") + numbers();
  }
}
