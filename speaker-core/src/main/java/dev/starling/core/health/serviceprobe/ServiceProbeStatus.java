package dev.starling.core.health.serviceprobe;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the service probes have found on this node.
 *
 * @param ports how many ports of service IPs it should serve
 * @param notes why some ports have neither passed nor failed
 * @param checkedNanos when the last finished check before a drain began; null before the first
 */
public record ServiceProbeStatus(
    int ports, int passed, int failed, List<String> notes, @Nullable Long checkedNanos) {
  public static final ServiceProbeStatus NONE = new ServiceProbeStatus(0, 0, 0, List.of(), null);
}
