package dev.starling.ipam.rules;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.Origin;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.rules.ServiceDecision.Withdrawal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Takes over the IPs that another load balancer has given. A Service that fits the rules is
 * accepted, by a write of its annotations, and is then like any other. One that does not fit keeps
 * its IPs and gets no write, so that every later leader finds it as this one did.
 */
public record IpAdoption(AssignmentRules rules) {

  /** Returns the decision that replaces {@code review}, which treats the IPs as Starling's own. */
  ServiceDecision temper(Service service, ServiceDecision review) {
    Provenance tenure = rules.book().tenure(service);
    if (!tenure.inherited()) {
      return review;
    }
    Withdrawal misfit = null;
    if (review instanceof ServiceDecision.Write write && write.withdrawal() != null) {
      misfit = write.withdrawal();
      boolean requested = tenure.requestChanged() && !misfit.byPools() && !write.ips().isEmpty();
      if (misfit.rival() == null ? requested : !isPending(service)) {
        return review;
      }
    }
    String keeps = "The Service keeps " + service.ips();
    if (rules.table().having(service.ips()) == null) {
      return AssignmentRules.kept(
          keeps
              + ", which is not announced: no pool has "
              + (service.ips().size() > 1 ? "all of them" : "it")
              + ". Extend a pool, or request an IP of one");
    }
    if (misfit == null && isPending(service)) {
      misfit = rules.sharingConflict(service, other -> !other.key().equals(service.key()));
    }
    return misfit == null
        ? review
        : AssignmentRules.kept(
            keeps
                + " although "
                + misfit.why()
                + ": adoption changes no IP. Remove the cause, or clear the status to get a new IP");
  }

  /** Returns whether a Service of kube-vip or Cilium awaits acceptance. It displaces no other. */
  boolean isPending(Service service) {
    return rules.book().tenure(service).inherited() && origin(service, service.ips()) != null;
  }

  /** Returns the value of {@link Annotations#ORIGIN} to write with {@code ips}; empty for none. */
  public String originToRecord(Service service, List<ServiceIp> ips) {
    Origin origin = origin(service, ips);
    return origin == null ? "" : origin.record(ips);
  }

  /* A partner inherits kube-vip's rule, so that each of a pair can be recreated in turn. */
  private @Nullable Origin origin(Service service, List<ServiceIp> ips) {
    Origin own = Origin.of(service);
    boolean keyless =
        own != Origin.KUBE_VIP
            && ips.stream()
                .flatMap(ip -> rules.book().users(ip).stream())
                .filter(other -> !other.key().equals(service.key()))
                .filter(other -> Sharing.needsKubeVipRule(service, other))
                .anyMatch(rules.responsibility()::covers);
    return keyless ? Origin.KUBE_VIP : own;
  }
}
