/**
 * Keeps TCP connections when an IP moves. The <i>holders</i> of an IP are the nodes that serve it
 * or drain its connections. They form a ring, in which each kernel passes on the packets of
 * connections that it does not know. See RingSimTest and WakingSimTest.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.ring;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
