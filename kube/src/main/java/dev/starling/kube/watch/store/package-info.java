/**
 * Keeps the objects that the watches deliver, within a memory limit.
 *
 * <p>Each namespace gets a fair part of the memory, or one tenant could exhaust all speakers at
 * once. An empty or older list may come from a proxy's stale cache, so the speaker waits up to a
 * minute before it accepts one.
 */
@NullMarked
package dev.starling.kube.watch.store;

import org.jspecify.annotations.NullMarked;
