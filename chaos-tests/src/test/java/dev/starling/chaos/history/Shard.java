package dev.starling.chaos.history;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** One of {@code count} parts of a list. {@code number} begins at 1. */
record Shard(int number, int count) {
  private static final Pattern FORM = Pattern.compile("([1-9][0-9]{0,3})/([1-9][0-9]{0,3})");

  static Shard parse(String text) {
    Matcher form = FORM.matcher(text);
    if (!form.matches() || Integer.parseInt(form.group(1)) > Integer.parseInt(form.group(2))) {
      throw new IllegalArgumentException("-Dshard=" + text + ": write K/N, with K from 1 to N");
    }
    return new Shard(Integer.parseInt(form.group(1)), Integer.parseInt(form.group(2)));
  }

  <T> List<T> of(List<T> all) {
    return IntStream.iterate(number - 1, i -> i < all.size(), i -> i + count)
        .mapToObj(all::get)
        .toList();
  }
}
