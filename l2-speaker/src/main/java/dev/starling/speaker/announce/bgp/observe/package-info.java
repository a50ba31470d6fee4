/** Turns the reports of BGP into status fields, problems, log events and readiness. */
@Internal
@NullMarked
package dev.starling.speaker.announce.bgp.observe;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
