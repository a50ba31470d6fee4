/** The thread that the edges of several modules use. */
@NullMarked
package dev.starling.membership.threads;

import org.jspecify.annotations.NullMarked;
