/** Connects the decisions about dead nodes to the group, the links and the API server. */
@Internal
@NullMarked
package dev.starling.speaker.source.deadnode;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
