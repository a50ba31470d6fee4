/** Keeps new connections from the Pods of a silent host, with rules in this node's kernel. */
@NullMarked
package dev.starling.speaker.connections.deadpods;

import org.jspecify.annotations.NullMarked;
