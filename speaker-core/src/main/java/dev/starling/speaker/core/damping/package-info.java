/**
 * Delays the failback to a node that keeps failing (docs/explanation/design-hosts.md). It changes
 * only what this node declares, and never the election.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.damping;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
