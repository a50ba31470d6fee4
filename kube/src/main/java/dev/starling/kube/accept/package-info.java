/** Stores the accepted configuration in a Lease, and posts Events for refused edits. */
@NullMarked
package dev.starling.kube.accept;

import org.jspecify.annotations.NullMarked;
