/** Decides from service probes whether this node can serve (docs/explanation/service-probes.md). */
@Internal
@NullMarked
package dev.starling.speaker.core.probe;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
