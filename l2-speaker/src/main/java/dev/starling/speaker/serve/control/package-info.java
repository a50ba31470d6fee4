/** The Unix socket through which root drains a speaker, and the file that keeps the drain. */
@NullMarked
package dev.starling.speaker.serve.control;

import org.jspecify.annotations.NullMarked;
