/** Gathers the members' answers for {@code /api/why} and for Warning Events. */
@Internal
@NullMarked
package dev.starling.speaker.report.why;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
