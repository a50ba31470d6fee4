/** Turns the settings file or a Kubernetes cluster into plans, and posts them to the loop. */
@Internal
@NullMarked
package dev.starling.speaker.source;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
