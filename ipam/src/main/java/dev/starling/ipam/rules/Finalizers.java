package dev.starling.ipam.rules;

import dev.starling.ipam.model.AssignmentFinding.Cause;
import dev.starling.ipam.model.Leftovers;
import dev.starling.ipam.model.Service;
import java.util.List;

/** Handles deleted Services that wait for the finalizer of a load balancer that is gone. */
public final class Finalizers {
  private Finalizers() {}

  /**
   * Returns the finalizers that are safe to remove. k3s removes its old one itself when ServiceLB
   * starts. The common one is known to guard nothing only beside kube-vip's label; otherwise it may
   * stand for a cloud's load balancer.
   */
  public static List<String> orphaned(Service service, AssignmentRules rules) {
    return service.leftovers().finalizers().stream()
        .filter(
            name ->
                name.equals(Leftovers.K3S_FINALIZER)
                    || (name.equals(Leftovers.FINALIZER) && Leftovers.hasLabel(service.labels())))
        .filter(_ -> rules.manages(service))
        .toList();
  }

  /** Returns the decision with a word on a deletion that waits for a cloud controller. */
  static ServiceDecision explain(Service service, ServiceDecision decision) {
    if (!service.leftovers().finalizers().contains(Leftovers.FINALIZER)) {
      return decision;
    }
    String text = "The Service " + waits(service);
    return switch (decision) {
      case ServiceDecision.Leave _ ->
          new ServiceDecision.Refuse(Cause.DELETION_BLOCKED, "DeletionBlocked", text);
      case ServiceDecision.Refuse(Cause cause, String reason, String why) ->
          new ServiceDecision.Refuse(cause, reason, why + ". " + text);
      case ServiceDecision.Wait _, ServiceDecision.Write _ -> decision;
    };
  }

  /** Returns a clause without a subject that says why a deleted Service is still there. */
  static String waits(Service service) {
    List<String> names = service.leftovers().finalizers();
    if (!names.contains(Leftovers.FINALIZER)) {
      return "is deleted, but waits for the finalizer " + RequestedIps.quoted(names.getFirst());
    }
    return ("is deleted, but waits for the finalizer %1$s of a cloud controller, such as k3s's"
            + " ServiceLB. If that is off, remove it with `kubectl -n %2$s edit service %3$s`")
        .formatted(Leftovers.FINALIZER, service.key().namespace(), service.key().name());
  }
}
