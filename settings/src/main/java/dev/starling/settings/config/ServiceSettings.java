package dev.starling.settings.config;

import dev.starling.core.announce.address.AddressMode;
import dev.starling.core.ownership.placement.Preference;
import dev.starling.core.ownership.placement.ServiceHealth;
import dev.starling.core.ownership.placement.Takeover;
import dev.starling.core.step.FeatureValues;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.bgp.Announce;
import dev.starling.settings.config.health.Check;
import dev.starling.settings.config.health.Hooks;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An element of {@code services}.
 *
 * @param ips each once, in the order of the file
 * @param interfaces the links to answer on; empty for the one that has {@code bind}
 * @param nodes the nodes that may own it; null for any
 * @param unique whether its policy is {@code unique}
 * @param together whether all of its IPs have one owner
 * @param address what applies to it, also if a feature implies it
 * @param hostChoosesAddress whether the file leaves {@code address} open. It is then {@code none}
 *     until {@code DefaultAddresses} has chosen
 * @param ipInterfaces the interfaces of the IPs that name their own
 * @param cardPrefixes with {@code address: link}, the prefix length of each IP
 * @param connections what applies to it, with the inherited keys and a drain that a feature implies
 * @param servedByAll whether all nodes serve its IPs at once, and not only the owner
 * @param probePorts null if the file names none
 * @param promotes whether its {@code onClaim} makes a primary
 * @param replicated whether it has a primary, and each host has its own copy of the data
 * @param features what the optional features have read in it
 */
public record ServiceSettings(
    String name,
    List<ServiceIp> ips,
    SortedSet<String> interfaces,
    @Nullable SortedSet<String> nodes,
    boolean unique,
    boolean together,
    Preference preference,
    AddressMode address,
    boolean hostChoosesAddress,
    List<Check> checks,
    Hooks hooks,
    Announce announce,
    Map<ServiceIp, SortedSet<String>> ipInterfaces,
    Map<ServiceIp, Integer> cardPrefixes,
    ConnectionSettings connections,
    boolean servedByAll,
    @Nullable List<Integer> probePorts,
    boolean promotes,
    boolean replicated,
    Duration takeoverDelay,
    FeatureValues features) {
  /** Copies the collections. */
  public ServiceSettings {
    ips = List.copyOf(ips);
    interfaces = Collections.unmodifiableSortedSet(new TreeSet<>(interfaces));
    nodes = nodes == null ? null : Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
  }

  /** Whether the node may own or announce its IPs. */
  public boolean allows(String node) {
    return nodes == null || nodes.contains(node);
  }

  /** Returns how another node takes its IPs over. */
  public Takeover takeover() {
    return new Takeover(
        takeoverDelay.toNanos(),
        promotes,
        replicated,
        hooks.onStandbyChange() != null,
        checks.stream().anyMatch(Check::standby),
        promotes ? checkLagNanos() : 0);
  }

  /** Minor checks do not count, because their failure does not mean a dead application. */
  private long checkLagNanos() {
    return healthChecks().stream()
        .filter(check -> check.weight() == ServiceHealth.FULL_WEIGHT)
        .mapToLong(check -> check.test().lag().toNanos())
        .max()
        .orElse(0);
  }

  /** Returns the checks that decide the node's health: all without {@code when: standby}. */
  public List<Check> healthChecks() {
    return checks.stream().filter(check -> !check.standby()).toList();
  }

  /** Whether a check has {@code role: true}. */
  public boolean hasRoleChecks() {
    return checks.stream().anyMatch(check -> check.test().role());
  }

  /** Whether a check has {@code when: owner}. */
  public boolean hasOwnerChecks() {
    return checks.stream().anyMatch(check -> check.test().owner() != null);
  }

  /**
   * Whether a restart leaves its addresses and its application to the next speaker. An owner's
   * route must move, so they then stay only for a drain.
   */
  public boolean survivesRestart() {
    return !announce.ownerOnly() || connections.drains();
  }

  /** Returns the interfaces of one IP; none for the link that has {@code bind}. */
  public SortedSet<String> interfacesOf(ServiceIp ip) {
    return ipInterfaces.getOrDefault(ip, interfaces);
  }

  /** Whether its server is the same on all nodes. A command may start or rebind it on the owner. */
  public boolean runsAlike() {
    return servedByAll || (hooks.isEmpty() && !hasOwnerChecks());
  }

  /** Returns this service with the mode that the host has chosen. */
  public ServiceSettings withAddress(AddressMode mode) {
    return new ServiceSettings(
        name,
        ips,
        interfaces,
        nodes,
        unique,
        together,
        preference,
        mode,
        /* hostChoosesAddress= */ false,
        checks,
        hooks,
        announce,
        ipInterfaces,
        cardPrefixes,
        connections,
        servedByAll,
        probePorts,
        promotes,
        replicated,
        takeoverDelay,
        features);
  }
}
