package dev.starling.kube.write.rules;

import java.util.List;

/**
 * Builds the messages of the Events that {@code kubectl describe service} shows: which node
 * announces the Service, why none does, or which foreign host claims its IP. {@link ServiceEvents}
 * decides when to post them.
 *
 * <p>Tools that were written for MetalLB parse the owner's name from its message, so ours begins
 * with the same words. A long list of IPs is cut short, so that the reason still fits into the
 * Event.
 */
final class EventText {
  private static final int IPS_MAX = 8;

  private EventText() {}

  /**
   * Returns the message about a new owner. It starts exactly like MetalLB's, because tools parse
   * the node's name from it.
   */
  static String assigned(OwnedService service, Owner.Node owner, AnnouncingProtocol protocol) {
    String why = owner.cause().isEmpty() ? "" : "; " + owner.cause();
    String before = owner.previous().isEmpty() ? "" : ", before on \"" + owner.previous() + "\"";
    return "announcing from node \""
        + owner.name()
        + "\" with protocol \""
        + protocol.word()
        + "\" ("
        + ips(service.ips())
        + why
        + before
        + ")";
  }

  static String released(OwnedService service, String last, String why) {
    return "no longer announcing" + named(service) + " from node \"" + last + "\": " + why;
  }

  static String failed(OwnedService service, String why) {
    // If the Service has no IPs here, the failure may concern BGP, so do not mention layer 2.
    return service.ips().isEmpty()
        ? why
        : "no node can announce" + named(service) + " with protocol \"layer2\": " + why;
  }

  static String conflict(String ip, String link, String mac) {
    return mac + " claims " + ip + " on " + link + " and is not its owner";
  }

  /** Returns a space and the Service's IPs, or an empty string if it has none to announce. */
  private static String named(OwnedService service) {
    return service.ips().isEmpty() ? "" : " " + ips(service.ips());
  }

  private static String ips(List<String> ips) {
    String first = String.join(", ", ips.subList(0, Math.min(ips.size(), IPS_MAX)));
    return ips.size() <= IPS_MAX ? first : first + " and " + (ips.size() - IPS_MAX) + " more";
  }
}
