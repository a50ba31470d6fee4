package dev.starling.core.ownership.damping;

import dev.starling.core.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Turns this node's delays into notes: one when a delay is imposed or grows, one at its end. */
final class DampingLog {
  /** The failures at the last note, by service. */
  private SortedMap<String, Integer> noted = new TreeMap<>();

  List<Note> update(List<FailbackDelay> delays) {
    List<Note> notes = new ArrayList<>();
    SortedMap<String, Integer> next = new TreeMap<>();
    for (FailbackDelay delay : delays) {
      next.put(delay.service(), delay.failures());
      if (noted.getOrDefault(delay.service(), 0) != delay.failures()) {
        notes.add(new Note.DampingBegan(delay.service(), delay.failures(), delay.delayMillis()));
      }
    }
    noted.keySet().stream()
        .filter(service -> !next.containsKey(service))
        .forEach(service -> notes.add(new Note.DampingEnded(service)));
    noted = next;
    return notes;
  }
}
