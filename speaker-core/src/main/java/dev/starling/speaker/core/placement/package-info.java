/**
 * Ranks the nodes for an IP by health, failback and preference. Each node declares its own rank, so
 * members whose settings differ still elect one owner (docs/explanation/design-hosts.md). Pure.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.placement;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
