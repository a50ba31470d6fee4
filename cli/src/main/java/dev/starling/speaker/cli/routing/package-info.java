/** What {@code starling check} prints about BGP and static BFD. */
@Internal
@NullMarked
package dev.starling.speaker.cli.routing;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
