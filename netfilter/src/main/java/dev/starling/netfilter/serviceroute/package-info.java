/** Finds the kernel routes that the setting {@code routes} has left on a host. */
@NullMarked
package dev.starling.netfilter.serviceroute;

import org.jspecify.annotations.NullMarked;
