/** Prints tables, and the status of a speaker, for a terminal. */
@Internal
@NullMarked
package dev.starling.speaker.cli.table;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
