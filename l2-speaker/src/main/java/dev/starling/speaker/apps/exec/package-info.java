/**
 * Runs the programs that the settings name, with a deadline and without the speaker's privileges.
 */
@Internal
@NullMarked
package dev.starling.speaker.apps.exec;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
