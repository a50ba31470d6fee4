package dev.starling.core.step.links;

import dev.starling.core.LinkState;
import java.util.Collection;

/**
 * The ways by which clients can reach this node. {@code LinkTable} lists them, and {@code
 * IsolationDetector} judges by them whether a speaker without peers is cut off.
 *
 * @param links the node's links, usable or not
 * @param router whether the node serves by BGP and reaches a router. That needs no witness
 */
public record Uplinks(Collection<LinkState> links, boolean router) {
  /** Whether the node has links, none of them is usable, and no router makes up for them. */
  public boolean areAllDown() {
    return !router && !links.isEmpty() && links.stream().noneMatch(LinkState::usable);
  }
}
