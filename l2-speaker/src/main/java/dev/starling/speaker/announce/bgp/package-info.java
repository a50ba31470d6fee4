/** Connects the event loop to FRR. */
@NullMarked
package dev.starling.speaker.announce.bgp;

import org.jspecify.annotations.NullMarked;
