/**
 * Explains in sentences which node announces an IP, or why none does. l2-speaker's ReasonsTest
 * finds a code without a sentence.
 */
@NullMarked
package dev.starling.status.why;

import org.jspecify.annotations.NullMarked;
