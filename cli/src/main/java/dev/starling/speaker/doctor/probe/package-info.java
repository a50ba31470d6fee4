/** Gathers the facts for {@code starling doctor} from the kernel and the network. */
@Internal
@NullMarked
package dev.starling.speaker.doctor.probe;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
