package dev.starling.ipam.model;

/**
 * A Kubernetes Event.
 *
 * @param namespace of the Service; empty if the Event is about the IPAddressPool {@code name}
 * @param reason MetalLB's, where it has one
 */
public record Notice(
    String namespace, String name, String uid, boolean warning, String reason, String message) {

  public static Notice about(Service service, boolean warning, String reason, String message) {
    ServiceKey key = service.key();
    return new Notice(key.namespace(), key.name(), service.uid(), warning, reason, message);
  }
}
