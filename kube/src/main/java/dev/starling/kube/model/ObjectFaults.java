package dev.starling.kube.model;

import dev.starling.ipam.syntax.FaultReason;
import dev.starling.ipam.syntax.LabelSelector;
import dev.starling.ipam.syntax.Limits;
import dev.starling.kube.model.ObjectFault.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Collects the {@link ObjectFault}s of one pass over a snapshot, and truncates lists that are too
 * long.
 *
 * <p>Every speaker reads the same objects. One advertisement with a huge list of selectors, or
 * thousands of bad objects, would cost all of them time and heap at once. So both the lists and the
 * number of faults have limits. The faults that stay are the first in sort order, so that every
 * node reports the same. {@code ObjectFaultsTest} shows the limits.
 */
public final class ObjectFaults {
  private final SortedSet<ObjectFault> found = new TreeSet<>();

  public void add(Kind kind, String name, FaultReason reason, String text) {
    found.add(new ObjectFault(kind, name, reason, text));
    if (found.size() > Limits.FAULTS) {
      found.removeLast();
    }
  }

  /** Truncates an object's list to {@code max} entries, and records a fault if it was longer. */
  public <T> List<T> limited(List<T> list, int max, Kind kind, String name) {
    if (list.size() <= max) {
      return list;
    }
    add(kind, name, FaultReason.TOO_MANY, "more than " + max);
    return list.subList(0, max);
  }

  SelectorList anyOf(List<LabelSelector> selectors, String advertisement) {
    List<LabelSelector> usable = new ArrayList<>(selectors.size());
    for (LabelSelector each :
        limited(selectors, Limits.ENTRIES_OF_LIST, Kind.ADVERTISEMENT, advertisement)) {
      FaultReason fault = each.fault();
      if (fault == null) {
        usable.add(each);
      } else {
        add(Kind.ADVERTISEMENT, advertisement, fault, each.toString());
      }
    }
    return new SelectorList(selectors.isEmpty(), List.copyOf(usable));
  }

  /** Returns the first {@link Limits#FAULTS} faults in sort order. */
  public List<ObjectFault> list() {
    return List.copyOf(found);
  }
}
