package dev.starling.membership;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Assigns each member of a merge to one subgroup. A member that was evicted without noticing it
 * still has the old view, which also lists the members that evicted it. A member that appears in
 * several views therefore belongs to the newest of them.
 */
public final class Subgroups {
  private Subgroups() {}

  /**
   * A view that took part in a merge.
   *
   * @param sequence its number; a member's later view has a higher one
   */
  public record Merged(long sequence, List<MemberId> members) {
    /** Copies the list. */
    public Merged {
      members = List.copyOf(members);
    }
  }

  /**
   * Returns the subgroups, newest view first, without empty ones.
   *
   * <p>A merge may leave members out, for which {@code merges} is false. An outdated view does not
   * count those: its speaker has missed their eviction too, and its side would seem larger than the
   * one that serves.
   */
  public static List<List<MemberId>> of(List<Merged> views, Predicate<MemberId> merges) {
    List<Merged> newestFirst = new ArrayList<>(views);
    newestFirst.sort(Comparator.comparingLong(Merged::sequence).reversed());
    Set<MemberId> placed = new TreeSet<>();
    List<List<MemberId>> groups = new ArrayList<>();
    for (Merged view : newestFirst) {
      boolean outdated = view.members().stream().anyMatch(placed::contains);
      List<MemberId> group =
          view.members().stream()
              .filter(it -> !outdated || merges.test(it))
              .filter(placed::add)
              .toList();
      if (!group.isEmpty()) {
        groups.add(group);
      }
    }
    return groups;
  }
}
