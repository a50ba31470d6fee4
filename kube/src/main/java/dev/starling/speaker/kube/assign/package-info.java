/** Runs the allocator against the API server: its watches, its thread and its requests. */
@Internal
@NullMarked
package dev.starling.speaker.kube.assign;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
