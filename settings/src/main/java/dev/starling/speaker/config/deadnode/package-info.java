/** The setting for Pods on a dead node. */
@Internal
@NullMarked
package dev.starling.speaker.config.deadnode;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
