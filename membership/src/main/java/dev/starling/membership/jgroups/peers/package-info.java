/** Tracks the expected hosts, and chooses which absent ones to contact after a partition. */
@NullMarked
package dev.starling.membership.jgroups.peers;

import org.jspecify.annotations.NullMarked;
