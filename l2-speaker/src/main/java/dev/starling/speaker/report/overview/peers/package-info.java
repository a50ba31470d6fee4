/** What speakers exchange for the overview. None of it reaches the election. */
@NullMarked
package dev.starling.speaker.report.overview.peers;

import org.jspecify.annotations.NullMarked;
