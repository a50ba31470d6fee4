/** The state that FRR reports. Pure. */
@Internal
@NullMarked
package dev.starling.frr.state;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
