/** Decides which routes this node announces, and with which MED (decision 44). Pure. */
@Internal
@NullMarked
package dev.starling.speaker.core.bgp;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
