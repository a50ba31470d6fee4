/** Keeps the objects that the watches deliver, within a memory limit. */
@Internal
@NullMarked
package dev.starling.speaker.kube.store;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
