package dev.starling.kube.model;

import dev.starling.ipam.syntax.LabelSelector;
import java.util.List;
import java.util.SortedMap;

/**
 * A list of label selectors that are ORed, as in an advertisement's {@code nodeSelectors}.
 *
 * <p>An empty list matches everything. So a list whose only selector is invalid must not become an
 * empty list when that selector is dropped: a typo would announce the IP from every node. This
 * record keeps the two apart. {@code ObjectFaultsTest.aBadSelectorMatchesNothingAndNeverEverything}
 * shows that.
 *
 * @param unconstrained whether the list was empty, and so matches everything
 * @param selectors the valid selectors. If all were invalid, the list matches nothing
 */
public record SelectorList(boolean unconstrained, List<LabelSelector> selectors) {
  public boolean matches(SortedMap<String, String> labels) {
    return unconstrained || matchesOne(labels);
  }

  /** Whether one of the selectors matches; false for an empty list. */
  boolean matchesOne(SortedMap<String, String> labels) {
    for (LabelSelector selector : selectors) {
      if (selector.matches(labels)) {
        return true;
      }
    }
    return false;
  }
}
