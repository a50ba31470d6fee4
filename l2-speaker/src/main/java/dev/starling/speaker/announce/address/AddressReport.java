package dev.starling.speaker.announce.address;

import dev.starling.core.step.problems.Problem;
import java.util.List;
import java.util.Map;

/**
 * The host's addresses, for the status.
 *
 * @param modes the setting {@code address} of each service of the file
 * @param links the links of this host that have each service IP
 * @param warnings findings that may be intended and so raise no alert
 */
public record AddressReport(
    Map<String, String> modes, Map<String, List<String>> links, List<Problem> warnings) {
  /** The report of a host without service IPs. */
  public static final AddressReport NONE = new AddressReport(Map.of(), Map.of(), List.of());
}
