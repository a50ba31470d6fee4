/**
 * The values of kept connections: the settings, what peers report, and the requests to the kernel.
 */
@NullMarked
package dev.starling.speaker.core.kernel;

import org.jspecify.annotations.NullMarked;
