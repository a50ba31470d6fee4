/** The Unix socket through which root drains a speaker, and the file that keeps the drain. */
@Internal
@NullMarked
package dev.starling.speaker.serve.control;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
