/** The plan source for Kubernetes: the connection to the API server, and the planner. */
@Internal
@NullMarked
package dev.starling.speaker.source.kubernetes;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
