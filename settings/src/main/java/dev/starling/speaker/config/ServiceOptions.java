package dev.starling.speaker.config;

import dev.starling.election.ServiceIp;
import dev.starling.speaker.config.bgp.Announce;
import dev.starling.speaker.config.health.Check;
import dev.starling.speaker.config.health.Hooks;
import dev.starling.speaker.core.address.AddressMode;
import dev.starling.speaker.core.placement.Preference;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jetbrains.annotations.ApiStatus.Internal;

/**
 * The settings of a service beyond {@link SpeakerConfig.Service}.
 *
 * @param together whether all of its IPs have one owner
 * @param ipInterfaces the interfaces of the IPs that name their own
 * @param cardPrefixes with {@code address: link}, the prefix length of each IP
 */
@Internal
public record ServiceOptions(
    boolean together,
    Preference preference,
    AddressMode address,
    List<Check> checks,
    Hooks hooks,
    Announce announce,
    Map<ServiceIp, SortedSet<String>> ipInterfaces,
    Map<ServiceIp, Integer> cardPrefixes) {
  /** Whether a check has {@code when: owner}. */
  public boolean hasOwnerChecks() {
    return checks.stream().anyMatch(check -> check.test().owner() != null);
  }
}
