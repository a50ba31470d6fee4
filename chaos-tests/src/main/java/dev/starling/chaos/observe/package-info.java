/**
 * The clients, servers and captures that watch a lab from outside.
 *
 * <p>None of them uses virtual threads. A thread inherits the network namespace of the one that
 * starts it, so the JVM's shared carrier threads would stay in a lab's namespace after its end.
 */
@NullMarked
package dev.starling.chaos.observe;

import org.jspecify.annotations.NullMarked;
