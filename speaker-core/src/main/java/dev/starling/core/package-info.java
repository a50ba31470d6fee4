/**
 * The decisions of a speaker: events in, effects out, and no clock, thread or socket. Connects
 * election, membership and arp-ndp, which do not depend on one another. Pure.
 */
@NullMarked
package dev.starling.core;

import org.jspecify.annotations.NullMarked;
