/** Gathers the members' answers for {@code /api/why} and for Warning Events. */
@NullMarked
package dev.starling.speaker.report.why;

import org.jspecify.annotations.NullMarked;
