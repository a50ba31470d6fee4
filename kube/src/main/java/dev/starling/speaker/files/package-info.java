/** Writes the files that a speaker or a tool stores. */
@NullMarked
package dev.starling.speaker.files;

import org.jspecify.annotations.NullMarked;
