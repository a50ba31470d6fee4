package dev.starling.frr.model;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A BGP community (RFC 1997) of two numbers, or a large community (RFC 8092) of three. */
public record Community(List<Long> parts) implements Comparable<Community> {
  /** The communities of RFC 1997, 3765, 7999 and 8326, by FRR's names. */
  public static final SortedMap<String, String> WELL_KNOWN =
      Collections.unmodifiableSortedMap(
          new TreeMap<>(
              Map.ofEntries(
                  Map.entry("graceful-shutdown", "65535:0"),
                  Map.entry("blackhole", "65535:666"),
                  Map.entry("no-export", "65535:65281"),
                  Map.entry("no-advertise", "65535:65282"),
                  Map.entry("local-as", "65535:65283"),
                  Map.entry("no-peer", "65535:65284"))));

  private static final Pattern FORM =
      Pattern.compile("(large:[0-9]{1,10}:)?[0-9]{1,10}:[0-9]{1,10}");
  private static final int LARGE_PARTS = 3;

  public Community {
    parts = List.copyOf(parts);
    NumberRanges.check("the number of parts of a community", parts.size(), 2, LARGE_PARTS);
    long max =
        parts.size() == LARGE_PARTS ? NumberRanges.UNSIGNED_32_MAX : NumberRanges.UNSIGNED_16_MAX;
    parts.forEach(part -> NumberRanges.check("a part of the community", part, 0, max));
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
