/** Probes the kernels of the peers' hosts. Touches packet sockets and raw ICMP sockets. */
@NullMarked
package dev.starling.speaker.hostprobe;

import org.jspecify.annotations.NullMarked;
