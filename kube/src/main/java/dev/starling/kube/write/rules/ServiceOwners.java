package dev.starling.kube.write.rules;

import dev.starling.kube.model.ObjectName;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The owners of all Services, as this speaker sees them. The speaker hands the writer this whole
 * state and not single changes, so the writer may skip states while the API server is slow, and
 * still ends with the right status objects and Events.
 *
 * @param services all Services with a service IP; a missing one counts as deleted
 */
public record ServiceOwners(SortedMap<ObjectName, OwnedService> services) {
  public ServiceOwners {
    services = Collections.unmodifiableSortedMap(new TreeMap<>(services));
  }
}
