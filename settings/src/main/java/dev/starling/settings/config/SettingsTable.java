package dev.starling.settings.config;

import dev.starling.settings.config.Setting.Kind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds a part of the table of settings. Its rows stand in the order of their declaration. */
public final class SettingsTable {
  private final String prefix;
  private final List<Setting> rows = new ArrayList<>();

  /** {@code prefix} goes before each key. */
  public SettingsTable(String prefix) {
    this.prefix = prefix;
  }

  /** Begins a row. Unless it says otherwise, it has no default and a reload applies it. */
  public Row row(String key, Kind kind, long min, long max) {
    return new Row(prefix + key, kind, min, max);
  }

  /** Begins a row whose kind has no limits. */
  public Row row(String key, Kind kind) {
    return row(key, kind, 0, 0);
  }

  /** Begins the row of a flag that is off by default. */
  public Row flag(String key) {
    return row(key, Kind.FLAG).byDefault("false");
  }

  /** Begins the row of a setting whose value is one of {@code words}. */
  public Row choice(String key, String... words) {
    return row(key, Kind.CHOICE).takes(words);
  }

  void include(List<Setting> others) {
    rows.addAll(others);
  }

  public List<Setting> all() {
    return List.copyOf(rows);
  }

  /** A row that {@link #doc} completes. */
  public final class Row {
    private final String key;
    private final Kind kind;
    private final long min;
    private final long max;
    private @Nullable String defaultText;
    private String fallback = "none";
    private boolean required;
    private boolean live = true;
    private List<String> words = List.of();
    private @Nullable String variable;

    private Row(String key, Kind kind, long min, long max) {
      this.key = key;
      this.kind = kind;
      this.min = min;
      this.max = max;
    }

    /** Sets the default, as the file would spell it. */
    public Row byDefault(String text) {
      return byDefault(text, "`" + text + "`");
    }

    /** The same, where the manual says more than the value. */
    public Row byDefault(@Nullable String text, String words) {
      defaultText = text;
      fallback = words;
      return this;
    }

    /** Sets a default that an environment variable overrides. */
    public Row fromVariable(String variable, String text) {
      this.variable = variable;
      return byDefault(text, "`" + variable + "`, then `" + text + "`");
    }

    /** Describes a default that the reader supplies. */
    public Row otherwise(String words) {
      return byDefault(null, words);
    }

    /** Names words that the reader takes beside the kind's form, so that the schema admits them. */
    public Row takes(String... words) {
      this.words = List.of(words);
      return this;
    }

    public Row required() {
      required = true;
      return otherwise("required");
    }

    /** Marks a setting whose change takes effect only after a restart. */
    public Row onlyAtStart() {
      live = false;
      return this;
    }

    /** Adds the row to the table, with its description for the manual. */
    public Setting doc(String doc) {
      rows.add(
          new Setting(
              key, kind, defaultText, fallback, required, min, max, live, words, variable, doc));
      return rows.getLast();
    }
  }
}
