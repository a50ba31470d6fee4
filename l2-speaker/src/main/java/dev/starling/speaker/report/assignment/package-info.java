/** Turns the allocator's state into status fields and problems. It decides nothing. */
@NullMarked
package dev.starling.speaker.report.assignment;

import org.jspecify.annotations.NullMarked;
