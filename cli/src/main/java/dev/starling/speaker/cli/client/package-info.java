/** How a command finds a running speaker and asks it. */
@Internal
@NullMarked
package dev.starling.speaker.cli.client;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
