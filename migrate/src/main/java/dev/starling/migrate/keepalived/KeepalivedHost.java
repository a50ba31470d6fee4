package dev.starling.migrate.keepalived;

import dev.starling.election.ServiceIp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A host of the cluster.
 *
 * @param number counts from 1, and names its placeholders
 * @param name its host name, if the command line or a conditional tells it
 * @param origin a comment on where it comes from
 * @param instances null if the user has given no file of it
 */
record KeepalivedHost(
    int number, @Nullable String name, String origin, @Nullable List<Instance> instances) {
  boolean hasFile() {
    return instances != null;
  }

  List<Instance> knownInstances() {
    return instances == null ? List.of() : instances;
  }

  boolean hasSource(ServiceIp address) {
    return knownInstances().stream().anyMatch(instance -> address.equals(instance.source()));
  }

  String nameOrPlaceholder() {
    return name == null ? Text.placeholder("name-of-host-" + number) : name;
  }

  /** Its name in {@code peers}. A placeholder has an anchor, so that the user fills it in once. */
  String definition() {
    return name == null ? "&host" + number + " " + nameOrPlaceholder() : Text.yaml(name);
  }

  /** Its name anywhere else. */
  String reference() {
    return name == null ? "*host" + number : Text.yaml(name);
  }
}
