/** Makes a node that has missed a change of the plan yield to its peers (design-kubernetes.md). */
@Internal
@NullMarked
package dev.starling.speaker.core.stale;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
