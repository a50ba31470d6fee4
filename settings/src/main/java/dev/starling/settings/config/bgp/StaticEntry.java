package dev.starling.settings.config.bgp;

import dev.starling.frr.model.StaticBfdPeer;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * One element of {@code bgp.staticBfd}.
 *
 * @param nodes null for every node
 */
public record StaticEntry(StaticBfdPeer peer, @Nullable SortedSet<String> nodes) {
  public boolean appliesTo(String node) {
    return nodes == null || nodes.contains(node);
  }
}
