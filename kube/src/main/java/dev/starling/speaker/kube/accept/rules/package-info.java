/** Decides which edits of pools, advertisements and BGP objects take effect. Pure. */
@Internal
@NullMarked
package dev.starling.speaker.kube.accept.rules;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
