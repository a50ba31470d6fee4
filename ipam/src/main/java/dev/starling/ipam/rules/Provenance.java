package dev.starling.ipam.rules;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.Origin;
import dev.starling.ipam.model.Service;
import java.util.List;
import java.util.Set;

/**
 * How a Service has come by its IPs, as far as this allocator has seen. After a restart it follows
 * from the Service alone, and errs towards keeping them.
 *
 * @param inherited whether another load balancer gave the IPs, and Starling has not accepted them
 * @param requestChanged whether the user has changed the request since the Service got them
 * @param cleared the last IPs of a Service that has none. Cilium clears the status when its pool is
 *     deleted
 */
record Provenance(boolean inherited, boolean requestChanged, List<ServiceIp> cleared) {

  static Provenance of(Service service) {
    Origin origin = Origin.of(service);
    // The pool annotation on a Service of kube-vip or Cilium may date from a time with MetalLB.
    boolean accepted =
        origin == null
            ? !service.recordedPool().isEmpty()
            : origin.record(service.ips()).equals(service.recordedOrigin());
    return new Provenance(!accepted && !service.ips().isEmpty(), false, List.of());
  }

  /** An accepted Service stays so when {@code kubectl replace} removes its annotations. */
  Provenance after(Service before, Service service) {
    if (!before.ips().equals(service.ips())) {
      // Cilium may clear the status after the acceptance. Starling would remove the pool's name
      // too.
      boolean byAnother = inherited || !service.recordedPool().isEmpty();
      return byAnother && service.ips().isEmpty() && Origin.CILIUM.markOn(service) != null
          ? new Provenance(/* inherited= */ false, /* requestChanged= */ false, before.ips())
          : of(service);
    }
    return inherited
        ? new Provenance(
            of(service).inherited,
            requestChanged || !request(before).equals(request(service)),
            cleared)
        : this;
  }

  private static List<Object> request(Service service) {
    return List.of(
        Set.copyOf(RequestedIps.of(service).ips()),
        service.requestedPool(),
        service.spec().families());
  }
}
