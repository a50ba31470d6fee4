/** The protocol of the control socket, and its client. */
@Internal
@NullMarked
package dev.starling.speaker.control;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
