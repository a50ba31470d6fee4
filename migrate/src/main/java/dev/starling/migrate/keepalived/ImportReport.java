package dev.starling.migrate.keepalived;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects what the settings do not carry over. The same note at several places is one line. */
final class ImportReport {
  /** The sections of the report, the most urgent first. */
  enum Kind {
    MISSING("Not carried over:"),
    KEPT("Stays in keepalived:"),
    CHANGED("Carried over with a difference:"),
    NEEDLESS("Not needed with Starling:");

    private final String heading;

    Kind(String heading) {
      this.heading = heading;
    }
  }

  /** More places would bury the note. */
  private static final int LISTED_MAX = 8;

  private final Map<Kind, Map<String, Set<Place>>> notes = new EnumMap<>(Kind.class);

  void add(Kind kind, Place place, String text) {
    notes
        .computeIfAbsent(kind, _ -> new LinkedHashMap<>())
        .computeIfAbsent(text, _ -> new LinkedHashSet<>())
        .add(place);
  }

  void add(Kind kind, Directive directive, String text) {
    directive.markRead();
    add(kind, directive.place(), directive.label() + text);
  }

  void addAll(ImportReport other) {
    other.notes.forEach(
        (kind, section) ->
            section.forEach((text, places) -> places.forEach(place -> add(kind, place, text))));
  }

  void missing(Directive directive, String text) {
    add(Kind.MISSING, directive, text);
  }

  void kept(Directive directive, String text) {
    add(Kind.KEPT, directive, text);
  }

  void changed(Directive directive, String text) {
    add(Kind.CHANGED, directive, text);
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    notes.forEach(
        (kind, section) -> {
          lines.add(kind.heading);
          section.forEach(
              (text, places) -> lines.add(Text.printable("  " + listed(places) + ": " + text)));
        });
    return lines;
  }

  private static String listed(Set<Place> places) {
    String first =
        places.stream().limit(LISTED_MAX).map(Place::toString).collect(Collectors.joining(", "));
    int rest = places.size() - LISTED_MAX;
    return rest > 0 ? first + " and " + rest + " more" : first;
  }
}
