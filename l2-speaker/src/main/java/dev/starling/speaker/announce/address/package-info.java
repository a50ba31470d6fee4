/** Keeps service IPs on {@code lo} as the core requests, and diagnoses the host's addresses. */
@NullMarked
package dev.starling.speaker.announce.address;

import org.jspecify.annotations.NullMarked;
