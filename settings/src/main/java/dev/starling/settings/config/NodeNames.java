package dev.starling.settings.config;

import dev.starling.settings.config.yaml.Faults;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads lists of nodes. {@code known} is null where the file does not name the nodes. */
public final class NodeNames {
  private NodeNames() {}

  /** Returns the names; null if the value is absent. */
  public static @Nullable SortedSet<String> read(Value list, @Nullable Set<String> known) {
    SortedSet<String> names = new TreeSet<>();
    for (Value item : list.items()) {
      String name = item.name(Settings.NODE.max());
      if (name != null && !names.add(name)) {
        item.refuseRepeat(list.line());
      } else if (name != null) {
        checkKnown(item, name, known);
      }
    }
    return list.isPresent() ? names : null;
  }

  /** Returns false after it has noted that the node is unknown, or not in a service's nodes. */
  public static boolean checkAllowed(
      Value item, String name, @Nullable Set<String> known, @Nullable Set<String> allowed) {
    if (!checkKnown(item, name, known)) {
      return false;
    }
    if (allowed != null && !allowed.contains(name)) {
      String problem = Faults.shown(name) + " is not in the service's nodes";
      item.fault(problem, "add it there, or remove it here");
      return false;
    }
    return true;
  }

  /** Returns false after it has noted that the node is unknown. */
  static boolean checkKnown(Value item, String name, @Nullable Set<String> known) {
    if (known == null || known.contains(name)) {
      return true;
    }
    String remedy = Nearest.remedy(name, known, "add it to peers, or remove it here");
    item.fault(Faults.shown(name) + " is neither a peer nor this node", remedy);
    return false;
  }
}
