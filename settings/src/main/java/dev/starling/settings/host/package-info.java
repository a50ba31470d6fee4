/**
 * Reads the settings' files, and checks the settings against this machine. The speaker and {@code
 * starling check} both use it.
 */
@NullMarked
package dev.starling.settings.host;

import org.jspecify.annotations.NullMarked;
