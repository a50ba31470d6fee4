/** Gathers the members' reports, and serves the status of the cluster. */
@NullMarked
package dev.starling.speaker.report.overview;

import org.jspecify.annotations.NullMarked;
