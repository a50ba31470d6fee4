package dev.starling.speaker.serve.metrics;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;

/** What has happened on each link since it appeared. Thread-safe. */
final class LinkHistory {
  /** Interfaces may come and go while nothing scrapes; the least recently used one is dropped. */
  static final int MAX_LINKS = 1_024;

  /** The history of one link. */
  record Entry(long changes, long conflicts, boolean wasUsable) {
    private static final Entry NONE =
        new Entry(/* changes= */ 0, /* conflicts= */ 0, /* wasUsable= */ false);
  }

  private final SequencedMap<String, Entry> links = new LinkedHashMap<>();

  void changed(String link, boolean usable) {
    add(link, /* changes= */ 1, /* conflicts= */ 0, usable);
  }

  void conflict(String link) {
    add(link, /* changes= */ 0, /* conflicts= */ 1, /* usable= */ false);
  }

  /** Records the state that a scrape found, and returns the link's history. */
  Entry recordScrape(String link, boolean usable) {
    return add(link, /* changes= */ 0, /* conflicts= */ 0, usable);
  }

  synchronized Set<String> names() {
    return new HashSet<>(links.keySet());
  }

  synchronized void forget(Set<String> gone) {
    links.keySet().removeAll(gone);
  }

  private synchronized Entry add(String link, int changes, int conflicts, boolean usable) {
    Entry old = links.getOrDefault(link, Entry.NONE);
    Entry next =
        new Entry(old.changes + changes, old.conflicts + conflicts, old.wasUsable || usable);
    links.putLast(link, next);
    if (links.size() > MAX_LINKS) {
      links.pollFirstEntry();
    }
    return next;
  }
}
