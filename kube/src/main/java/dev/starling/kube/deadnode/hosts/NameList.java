package dev.starling.kube.deadnode.hosts;

import java.util.List;

/**
 * Keeps the text of a problem short when it concerns many nodes or Services. In a large cluster,
 * hundreds of names would otherwise bury the remedy in the status and the log.
 */
public final class NameList {
  private static final int NAMES_MAX = 5;

  private NameList() {}

  /** Joins the first names, and counts the rest. */
  public static String of(List<String> names) {
    String first = String.join(", ", names.subList(0, Math.min(names.size(), NAMES_MAX)));
    return names.size() > NAMES_MAX
        ? first + " and " + (names.size() - NAMES_MAX) + " more"
        : first;
  }
}
