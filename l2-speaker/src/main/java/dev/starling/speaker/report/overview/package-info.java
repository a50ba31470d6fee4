/** Gathers the members' reports, and serves the status of the cluster. */
@Internal
@NullMarked
package dev.starling.speaker.report.overview;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
