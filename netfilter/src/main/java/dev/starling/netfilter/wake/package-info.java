/** Raw sockets that wake TCP clients, in the calling thread's network namespace. */
@NullMarked
package dev.starling.netfilter.wake;

import org.jspecify.annotations.NullMarked;
