/** The kubectl plugin: finds a speaker in a cluster, and runs commands against it. */
@Internal
@NullMarked
package dev.starling.speaker.cli.kubectl;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
