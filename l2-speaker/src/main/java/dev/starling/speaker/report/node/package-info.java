/** Collects the running speaker's state for the log, the metrics and the HTTP endpoint. */
@Internal
@NullMarked
package dev.starling.speaker.report.node;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
