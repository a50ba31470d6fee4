/** Tracks the expected hosts, and chooses which absent ones to contact after a partition. */
@Internal
@NullMarked
package dev.starling.membership.jgroups.peers;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
