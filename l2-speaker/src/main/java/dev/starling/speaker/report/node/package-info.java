/** Collects the running speaker's state for the log, the metrics and the HTTP endpoint. */
@NullMarked
package dev.starling.speaker.report.node;

import org.jspecify.annotations.NullMarked;
