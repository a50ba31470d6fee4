/** Decides which routes this node announces, and with which MED (design-bgp.md). Pure. */
@Internal
@NullMarked
package dev.starling.speaker.core.bgp;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
