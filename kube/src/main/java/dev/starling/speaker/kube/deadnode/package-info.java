/** Performs the API requests that marking the Pods of a dead node needs. */
@Internal
@NullMarked
package dev.starling.speaker.kube.deadnode;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
