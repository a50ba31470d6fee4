/** What speakers exchange for the overview. None of it reaches the election. */
@Internal
@NullMarked
package dev.starling.speaker.report.overview.peers;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
