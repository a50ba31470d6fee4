package dev.starling.settings.config.yaml;

import java.util.List;
import java.util.Locale;

/** A part of a YAML file, and where it stands: line and column count from 1. */
public sealed interface YamlNode {
  int line();

  int column();

  /**
   * How many nodes it has, with each alias counted as often as it is used, and long text as many.
   */
  long weight();

  /** What a person would call it. */
  String what();

  /** Whether it is YAML's null: a key without a value, {@code ~} or {@code null}. */
  default boolean isNothing() {
    return false;
  }

  /** Whether it is null or a list without elements. */
  default boolean isEmpty() {
    return isNothing() || (this instanceof Items list && list.items().isEmpty());
  }

  /**
   * One value.
   *
   * @param plain whether it stands without quotes, so that it may be null or a merge key
   */
  record Scalar(int line, int column, String text, boolean plain) implements YamlNode {
    @Override
    public long weight() {
      // Text that is longer than any name may stand for a list, and each alias reads it again.
      return text.length() <= 256 ? 1 : text.length() / 16;
    }

    @Override
    public String what() {
      return isNothing() ? "nothing" : Faults.shown(text);
    }

    @Override
    public boolean isNothing() {
      return plain
          && (text.isEmpty() || text.equals("~") || text.toLowerCase(Locale.ROOT).equals("null"));
    }
  }

  /** A list. */
  record Items(int line, int column, List<YamlNode> items, long weight) implements YamlNode {
    @Override
    public String what() {
      return "a list";
    }
  }

  /** Keys with values, in the order of the file, repeated keys included. */
  record Entries(int line, int column, List<Entry> entries, long weight) implements YamlNode {
    @Override
    public String what() {
      return "a section with keys";
    }
  }

  /** A key and its value. */
  record Entry(Scalar key, YamlNode value) {}
}
