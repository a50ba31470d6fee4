/** Raw sockets that wake TCP clients, in the calling thread's network namespace. */
@Internal
@NullMarked
package dev.starling.netfilter.wake;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
