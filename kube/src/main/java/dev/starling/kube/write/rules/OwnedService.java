package dev.starling.kube.write.rules;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A Service that has an owner, or should have one. It is an entry of {@link ServiceOwners}, and has
 * what the Service's status object and Events say.
 *
 * @param uid the Service's UID, which tells it from an earlier Service of the same name
 * @param interfaces the interfaces on which the owner announces it; empty for all
 */
public record OwnedService(
    String uid, List<String> ips, SortedSet<String> interfaces, Owner owner) {
  public OwnedService {
    ips = List.copyOf(ips);
    interfaces = Collections.unmodifiableSortedSet(new TreeSet<>(interfaces));
  }
}
