package dev.starling.speaker.kube.store;

import dev.starling.speaker.kube.inputs.ApiStatus;
import dev.starling.speaker.kube.inputs.ReadFault;
import dev.starling.speaker.kube.model.ObjectName;
import java.util.SortedSet;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the objects of one kind that are omitted, and logs each once, up to a limit. */
final class OmittedObjects {
  private static final Logger LOG = LoggerFactory.getLogger(OmittedObjects.class);
  private static final int TOLD_MAX = 20;

  /** As many are known by name: what has found no room must not take it by its names. */
  static final int NAMES_MAX = 2_000;

  private final String kind;
  private final TreeSet<String> told = new TreeSet<>();
  private long count;
  private SortedSet<ObjectName> names = new TreeSet<>();

  /** The same, or those of a list that is being read. */
  private SortedSet<ObjectName> coming = names;

  OmittedObjects(String kind) {
    this.kind = kind;
  }

  /** How often one was left out. */
  long count() {
    return count;
  }

  /** How many are left out now, of those that have a name. */
  int size() {
    return names.size();
  }

  /** A list begins, which tells anew of all that there are. */
  void begin() {
    coming = new TreeSet<>();
  }

  /** The list has come to its end. */
  void end() {
    names = coming;
  }

  /** The object is not left out, or is no more. */
  void forget(ObjectName name) {
    coming.remove(name);
  }

  /** What was left out without a word, since nobody used it, may be of use to {@code user}. */
  void logMissedBy(ObjectName user) {
    LOG.warn(
        "{} may need {} for which there was no room: they are read again",
        ApiStatus.oneLine(user.toString()),
        kind);
  }

  void add(ObjectName name, ReadFault why) {
    count++;
    if (why != ReadFault.UNREADABLE && coming.size() < NAMES_MAX) {
      coming.add(name);
    }
    // One of ours that cannot be read was told with its cause.
    if (why != ReadFault.UNREADABLE && told.size() < TOLD_MAX && told.add(name + " " + why)) {
      boolean last = told.size() == TOLD_MAX;
      LOG.warn(
          "{} of the {} {}, and is left out{}",
          ApiStatus.oneLine(name.toString()),
          kind,
          why.text(),
          last ? "; others are counted and not named" : "");
    }
  }
}
