package dev.starling.speaker.hostprobe;

import dev.starling.arpndp.wire.MacAddress;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A link of this host, from which probes leave.
 *
 * @param sources its addresses without the service IPs, which a probe would attract to this host
 */
public record ProbingCard(int index, @Nullable MacAddress mac, List<InetAddress> sources) {}
