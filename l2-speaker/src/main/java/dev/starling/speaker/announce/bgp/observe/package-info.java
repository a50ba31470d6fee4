/** Turns the reports of BGP into status fields, problems, log events and readiness. */
@NullMarked
package dev.starling.speaker.announce.bgp.observe;

import org.jspecify.annotations.NullMarked;
