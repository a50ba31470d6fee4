/** Decides whether the SIGTERM of a Pod is a restart or a stop. */
@Internal
@NullMarked
package dev.starling.speaker.kube.termination;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
