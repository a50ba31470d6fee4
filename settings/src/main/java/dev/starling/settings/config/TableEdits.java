package dev.starling.settings.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What the optional features change in the table of settings. The order of the table is that of the
 * manual, so a feature says which shared row its own rows follow.
 */
public final class TableEdits {
  private final Map<String, List<Setting>> addedAfter = new LinkedHashMap<>();
  private final Map<String, List<UnaryOperator<Setting>>> rewordings = new LinkedHashMap<>();

  TableEdits() {}

  /**
   * Adds rows after the shared row {@code key}, and after those that earlier features put there.
   */
  public void addAfter(String key, List<Setting> rows) {
    addedAfter.computeIfAbsent(key, _ -> new ArrayList<>()).addAll(rows);
  }

  /** Changes how the manual describes the default of the shared row {@code key}. */
  public void rewordDefault(String key, UnaryOperator<String> change) {
    reword(key, row -> row.withWording(change.apply(row.fallback()), row.doc()));
  }

  /** Appends a sentence to the description of the shared row {@code key}. */
  public void extendDoc(String key, String sentence) {
    reword(key, row -> row.withWording(row.fallback(), row.doc() + " " + sentence));
  }

  private void reword(String key, UnaryOperator<Setting> change) {
    rewordings.computeIfAbsent(key, _ -> new ArrayList<>()).add(change);
  }

  Stream<Setting> addedRows() {
    return addedAfter.values().stream().flatMap(List::stream);
  }

  /** Returns the whole table. */
  List<Setting> applyTo(List<Setting> shared) {
    Set<String> unknown = new TreeSet<>(addedAfter.keySet());
    unknown.addAll(rewordings.keySet());
    List<Setting> table = new ArrayList<>();
    for (Setting row : shared) {
      unknown.remove(row.key());
      Setting worded = row;
      for (UnaryOperator<Setting> change : rewordings.getOrDefault(row.key(), List.of())) {
        worded = change.apply(worded);
      }
      table.add(worded);
      table.addAll(addedAfter.getOrDefault(row.key(), List.of()));
    }
    if (!unknown.isEmpty()) {
      throw new IllegalStateException("no shared row has the key " + unknown);
    }
    return List.copyOf(table);
  }
}
