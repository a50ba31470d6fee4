/** Talks to a daemon's vty socket, and parses its replies. */
@Internal
@NullMarked
package dev.starling.frr.vty;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
