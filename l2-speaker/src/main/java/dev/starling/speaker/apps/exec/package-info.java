/**
 * Runs the programs that the settings name, with a deadline and without the speaker's privileges.
 */
@NullMarked
package dev.starling.speaker.apps.exec;

import org.jspecify.annotations.NullMarked;
