/** Runs the commands of the services, off the loop. */
@NullMarked
package dev.starling.speaker.apps.hooks;

import org.jspecify.annotations.NullMarked;
