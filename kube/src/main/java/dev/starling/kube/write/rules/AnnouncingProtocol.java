package dev.starling.kube.write.rules;

import dev.starling.kube.model.ObjectName;

/**
 * The protocol whose announcements a {@link Registrar} records, with MetalLB's names for its status
 * objects and Events. It lets layer 2 and BGP share one set of rules, while each writes objects of
 * its own kind.
 *
 * <p>On layer 2 a Service has one owner. With BGP several nodes announce it, so each speaker counts
 * as the owner of the Services that it announces, and {@link OwnedService#interfaces} names its
 * peers.
 */
public enum AnnouncingProtocol {
  LAYER2("layer2", "ServiceL2Status", "servicel2statuses", "l2-"),
  BGP("bgp", "ServiceBGPStatus", "servicebgpstatuses", "bgp-");

  private final String word;
  private final String kind;
  private final String resource;
  private final String prefix;

  AnnouncingProtocol(String word, String kind, String resource, String prefix) {
    this.word = word;
    this.kind = kind;
    this.resource = resource;
    this.prefix = prefix;
  }

  /** Returns MetalLB's name for the protocol in an Event. */
  public String word() {
    return word;
  }

  /** Returns the kind of its status objects. */
  public String kind() {
    return kind;
  }

  /** Returns the resource name of its status objects, as in API paths and RBAC rules. */
  public String resource() {
    return resource;
  }

  /** Returns the name of the status object of a Service and a node. */
  public String objectName(ObjectName service, String nodeLabel) {
    return prefix + StatusNames.hash(service, nodeLabel);
  }

  /** Returns the name of the status object with this content. */
  public String objectName(StatusContent content) {
    return objectName(content.service(), content.nodeLabel());
  }

  /** Returns the write that gives a status object this content. */
  public Write apply(StatusContent content) {
    return this == BGP ? new Write.ApplyBgpStatus(content) : new Write.ApplyStatus(content);
  }
}
