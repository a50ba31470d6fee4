/** The protocol of the control socket, and its client. */
@NullMarked
package dev.starling.status.control;

import org.jspecify.annotations.NullMarked;
