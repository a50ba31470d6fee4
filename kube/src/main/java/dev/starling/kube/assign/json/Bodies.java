package dev.starling.kube.assign.json;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.EventNotice;
import dev.starling.ipam.model.Usage;
import dev.starling.kube.client.json.JsonBody;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/** The bodies of the allocator's writes. Every patch is a JSON merge patch. */
public final class Bodies {

  private static final int EVENT_PREFIX_MAX = 200;
  private static final int MESSAGE_LENGTH_MAX = 1_000;

  private Bodies() {}

  public static String newClaim(ServiceIp ip, List<Claim.Holder> holders) {
    var annotations =
        JsonBody.of(ClaimFormat.IP, ip.text()).with(ClaimFormat.HOLDERS, ClaimFormat.text(holders));
    var metadata =
        JsonBody.of("name", ClaimFormat.name(ip))
            .with("labels", JsonBody.of(ClaimFormat.LABEL, "true"))
            .with("annotations", annotations);
    return JsonBody.ofKind("coordination.k8s.io/v1", "Lease").with("metadata", metadata).text();
  }

  public static String holders(Claim read, List<Claim.Holder> holders) {
    var annotations = JsonBody.of(ClaimFormat.HOLDERS, ClaimFormat.text(holders));
    return annotate(read.uid(), read.version(), annotations).text();
  }

  public static String deletion(Claim read) {
    return JsonBody.ofKind("v1", "DeleteOptions")
        .with("preconditions", conditions(read.uid(), read.version()))
        .text();
  }

  /** Sets the IPs and the pool, or removes both. It also removes an old fence. */
  public static String status(Request.WriteStatus write) {
    List<ServiceIp> ips = write.ips();
    String pool = ips.isEmpty() || write.pool().isEmpty() ? null : write.pool();
    String source = write.fromSettings() && !ips.isEmpty() ? Annotations.SETTINGS : null;
    var annotations =
        JsonBody.of(Annotations.PREFIX + Annotations.FROM_POOL, pool)
            .with(Annotations.OLD_PREFIX + Annotations.FROM_POOL, null)
            .with(Annotations.POOL_SOURCE, source)
            .with(
                Annotations.ASSIGNED,
                ips.isEmpty()
                    ? null
                    : ips.stream().map(ServiceIp::text).collect(Collectors.joining(",")))
            .with(Annotations.ORIGIN, write.origin().isEmpty() ? null : write.origin())
            .with(Annotations.FENCE, null);
    List<JsonBody> ingress = ips.stream().map(ip -> JsonBody.of("ip", ip.text())).toList();
    return annotate(write.service().uid(), write.service().version(), annotations)
        .with("status", JsonBody.of("loadBalancer", JsonBody.of("ingress", ingress)))
        .text();
  }

  public static String fence(Claim.Holder service) {
    var annotations = JsonBody.of(Annotations.FENCE, Long.toString(service.version()));
    return annotate(service.uid(), service.version(), annotations).text();
  }

  public static String finalizers(Claim.Holder service, List<String> finalizers) {
    JsonBody metadata = conditions(service.uid(), service.version());
    return JsonBody.of("metadata", metadata.with("finalizers", finalizers)).text();
  }

  public static String usage(Usage usage) {
    var status =
        JsonBody.of("assignedIPv4", usage.assignedIpv4())
            .with("assignedIPv6", usage.assignedIpv6())
            .with("availableIPv4", usage.availableIpv4())
            .with("availableIPv6", usage.availableIpv6());
    return JsonBody.of("status", status).text();
  }

  /**
   * Returns an Event.
   *
   * @param namespace of the Service or pool
   * @param serial makes the name unique
   */
  public static String event(
      EventNotice notice, String namespace, String node, Instant now, long serial) {
    String name = JsonBody.cut(notice.name(), EVENT_PREFIX_MAX) + "." + Long.toHexString(serial);
    JsonBody involved =
        notice.namespace().isEmpty()
            ? JsonBody.ofKind("metallb.io/v1beta1", "IPAddressPool")
            : JsonBody.ofKind("v1", "Service");
    involved.with("name", notice.name()).with("namespace", namespace).with("uid", notice.uid());
    String type = notice.warning() ? "Warning" : "Normal";
    String message = JsonBody.cut(notice.message(), MESSAGE_LENGTH_MAX);
    return JsonBody.event(JsonBody.of("name", name), involved, notice.reason(), type, message, node)
        .reportedBy(node)
        .occurred(1, now, now)
        .text();
  }

  private static JsonBody annotate(String uid, long version, JsonBody annotations) {
    return JsonBody.of("metadata", conditions(uid, version).with("annotations", annotations));
  }

  private static JsonBody conditions(String uid, long version) {
    if (version <= 0) {
      throw new IllegalArgumentException("a write at version " + version + " is unconditional");
    }
    return JsonBody.of("uid", uid).with("resourceVersion", Long.toString(version));
  }
}
