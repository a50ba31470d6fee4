/** The status page of a lab: its address on the host, and the load of open pages. */
@Internal
@NullMarked
package dev.starling.chaos.page;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
