/**
 * Reads the settings' files, and checks the settings against this machine. The speaker and {@code
 * starling check} both use it.
 */
@Internal
@NullMarked
package dev.starling.speaker.host;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
