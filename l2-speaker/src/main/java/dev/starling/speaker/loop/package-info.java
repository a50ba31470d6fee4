/**
 * The event loop: one thread and one bounded queue around the core. Edges post events to the queue,
 * and the loop executes the effects. It holds no policy, and never waits for another thread.
 */
@NullMarked
package dev.starling.speaker.loop;

import org.jspecify.annotations.NullMarked;
