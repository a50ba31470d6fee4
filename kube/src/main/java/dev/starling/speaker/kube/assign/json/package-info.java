/** Reads and writes the JSON of the allocator's objects. */
@Internal
@NullMarked
package dev.starling.speaker.kube.assign.json;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
