/** Connects the decisions about dead nodes to the group, the links and the API server. */
@NullMarked
package dev.starling.speaker.source.deadnode;

import org.jspecify.annotations.NullMarked;
