package dev.starling.ipam.model;

/**
 * A Kubernetes Event.
 *
 * @param namespace of the Service; empty if the Event is about the IPAddressPool {@code name}
 * @param reason MetalLB's, where it has one
 */
public record EventNotice(
    String namespace, String name, String uid, boolean warning, String reason, String message) {

  /** The reason of a Warning that a Service gets once for each message. */
  public static final String IGNORED = "annotationIgnored";

  public static EventNotice about(Service service, boolean warning, String reason, String message) {
    ServiceKey key = service.key();
    return new EventNotice(key.namespace(), key.name(), service.uid(), warning, reason, message);
  }
}
