/** Stores the accepted configuration in a Lease, and posts Events for refused edits. */
@Internal
@NullMarked
package dev.starling.speaker.kube.accept;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
