/** The registrar's state: pending writes, status objects, Events and retry delays. Pure. */
@Internal
@NullMarked
package dev.starling.speaker.kube.writes.state;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
