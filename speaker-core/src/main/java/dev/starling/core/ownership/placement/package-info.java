/**
 * Ranks the nodes for an IP by health, failback and preference. Each node declares its own rank, so
 * members whose settings differ still elect one owner (docs/explanation/design-hosts.md). Pure.
 */
@NullMarked
package dev.starling.core.ownership.placement;

import org.jspecify.annotations.NullMarked;
