/** Writes the files that a speaker or a tool stores. */
@NullMarked
package dev.starling.settings.files;

import org.jspecify.annotations.NullMarked;
