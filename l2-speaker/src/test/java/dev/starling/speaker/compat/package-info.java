/**
 * Pins what the baseline releases show to users and to other programs. Each test describes one part
 * of the current build as lines of text, and requires every line of the baseline's list in this
 * package's resources. An addition passes; a removal or a rename fails and is named.
 *
 * <p>The tests use public types and the class path only, so internal classes may move freely.
 */
@NullMarked
package dev.starling.speaker.compat;

import org.jspecify.annotations.NullMarked;
