package dev.starling.kube.model;

import dev.starling.ipam.syntax.Copies;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link Resolver} makes of a {@link Snapshot}, still in the terms of Kubernetes. {@code
 * plan.Planner} turns it into the core's plan.
 *
 * @param services one verdict for each Service
 * @param shared the IPs that several announced Services have, sorted by IP
 * @param peers the expected speakers, including this one, sorted by node
 * @param ownExclusion why this node must hand its IPs over, or null
 * @param faults the ignored parts of objects, sorted
 */
public record Resolution(
    SortedMap<ObjectName, ServiceVerdict> services,
    List<SharedIp> shared,
    List<ExpectedSpeaker> peers,
    @Nullable NodeExclusion ownExclusion,
    List<ObjectFault> faults) {
  public Resolution {
    services = Copies.map(services);
    shared = List.copyOf(shared);
    peers = List.copyOf(peers);
    faults = List.copyOf(faults);
  }
}
