/**
 * The values of kept connections: the settings, what peers report, and the requests to the kernel.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.kernel;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
