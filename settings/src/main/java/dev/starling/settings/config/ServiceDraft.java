package dev.starling.settings.config;

import dev.starling.core.step.FeatureValues;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.bgp.Announce;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A service while it is read: what a {@link ServiceFeatureReader} may know of it so far, and what
 * the features ask of its shared settings.
 */
public final class ServiceDraft {
  /**
   * The shared keys that are read before any feature's.
   *
   * @param nodes the nodes that may own the service; null for any
   * @param announce null if it has a fault
   */
  record Basics(
      String name, List<ServiceIp> ips, @Nullable Set<String> nodes, @Nullable Announce announce) {}

  /**
   * How all nodes serve the IPs at once, so that the owner has no special role.
   *
   * @param cause the clause that tells the user why the service can have no primary
   * @param drain the drain time if the file gives none, since connections move between the nodes
   * @param withoutDrain the fault of a service that turns its drain off
   */
  public record SharedServing(String cause, Duration drain, Advice withoutDrain) {}

  private final Section section;
  private final Basics basics;
  private final @Nullable Set<String> knownNodes;
  private final ConnectionSettings ofFile;
  private boolean needsAddress;
  private @Nullable SharedServing sharedServing;
  private FeatureValues features = FeatureValues.NONE;

  ServiceDraft(
      Section section, Basics basics, @Nullable Set<String> knownNodes, ConnectionSettings ofFile) {
    this.section = section;
    this.basics = basics;
    this.knownNodes = knownNodes;
    this.ofFile = ofFile;
  }

  public Section section() {
    return section;
  }

  public String name() {
    return basics.name;
  }

  public List<ServiceIp> ips() {
    return basics.ips;
  }

  /** Returns the service's {@code nodes}; null for any node. */
  public @Nullable Set<String> nodes() {
    return basics.nodes;
  }

  /** Returns the names of all nodes; null where the file does not give them. */
  public @Nullable Set<String> knownNodes() {
    return knownNodes;
  }

  /** Returns {@code announce}; null if it has a fault, so that rules about it would mislead. */
  public @Nullable Announce announce() {
    return basics.announce;
  }

  /** Returns the section {@code connections} at the top of the file. */
  public ConnectionSettings fileConnections() {
    return ofFile;
  }

  /** Makes {@code owner} the default of {@code address}, whatever addresses the host has. */
  public void requireAddress() {
    needsAddress = true;
  }

  /** Declares that all nodes serve the IPs. */
  public void serveOnAllNodes(SharedServing how) {
    sharedServing = how;
  }

  /** Notes a fault if the service has {@code setting} although it elects no owner. */
  public void refuseWithoutOwner(Setting setting) {
    if (basics.announce == null || basics.announce.hasOwner()) {
      return;
    }
    Value value = section.get(setting);
    boolean given =
        setting.kind() == Setting.Kind.FLAG
            ? Boolean.TRUE.equals(value.quietly().flag())
            : !value.isEmpty();
    if (given) {
      section.fault(
          setting,
          "needs an owner, but every healthy node announces this service",
          "remove it, or give the service bgp: {ownerOnly: true}");
    }
  }

  /** Adds a feature's record to {@link ServiceSettings#features}. */
  public void add(Record value) {
    features = features.with(value);
  }

  boolean needsAddress() {
    return needsAddress;
  }

  @Nullable SharedServing sharedServing() {
    return sharedServing;
  }

  FeatureValues features() {
    return features;
  }
}
