/** Binds the socket calls of the C library. */
@NullMarked
package dev.starling.arpndp.libc;

import org.jspecify.annotations.NullMarked;
