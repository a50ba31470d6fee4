package dev.starling.core.ownership.damping;

import dev.starling.core.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Turns this node's failback delays into log lines: one when a delay is imposed or grows, and one
 * at its end.
 *
 * <p>Without them, an operator would see a recovered node that does not take its IPs back, and find
 * no reason in its log. The delays are computed again at each change, so this class remembers what
 * it has noted.
 */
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
