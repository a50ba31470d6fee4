/**
 * The replicated lists of connections, and the waking of their clients. These state machines run
 * beside the loop, on a thread of their own.
 *
 * <p>pf drops the SYN-ACK that wakes a client, because its numbers are outside the window.
 */
@NullMarked
package dev.starling.core.connections.reset;

import org.jspecify.annotations.NullMarked;
