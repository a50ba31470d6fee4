package dev.starling.kube.write;

import dev.starling.kube.client.ApiRequest;
import dev.starling.kube.client.json.JsonBody;
import dev.starling.kube.write.rules.AnnouncingProtocol;
import dev.starling.kube.write.rules.KeyRotation;
import dev.starling.kube.write.rules.OwnerPod;
import dev.starling.kube.write.rules.ServiceEvent;
import dev.starling.kube.write.rules.StatusContent;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/**
 * Builds the HTTP requests for the writes of status objects, Events and the key. {@link
 * WriteExchange} sends them.
 *
 * <p>A reply can be lost, and another speaker may write in between, so each request is safe to
 * repeat or to arrive late. A status object is written by server-side apply, which creates or
 * updates it. A deletion names the object's UID: if the leader n1 deletes n3's object just after n3
 * has created it again, the new one stays. An Event keeps its name in each attempt. A key names the
 * Secret's resource version, so that two speakers cannot overwrite each other's keys.
 *
 * <p>The labels and fields are MetalLB's, so that tools which read its objects go on working.
 * {@code RequestsTest} has the exact bodies.
 */
final class Requests {

  private static final String MANAGED = "?fieldManager=" + JsonBody.MANAGER;
  private static final String GROUP_VERSION = "metallb.io/v1beta1";
  private static final String APPLY = "application/apply-patch+yaml";
  private static final String MERGE = "application/merge-patch+json";
  private static final String JSON = "application/json";

  private final String node;
  private final WriterPlace place;
  private final AnnouncingProtocol protocol;

  Requests(String node, WriterPlace place, AnnouncingProtocol protocol) {
    this.protocol = protocol;
    this.node = node;
    this.place = place;
  }

  /** Applies the object with its labels and owner, which the status subresource cannot set. */
  ApiRequest applyObject(StatusContent content) {
    var labels =
        JsonBody.of(StatusReader.NODE, content.nodeLabel())
            .with(StatusReader.SERVICE_NAME, content.service().name())
            .with(StatusReader.SERVICE_NAMESPACE, content.service().namespace());
    JsonBody metadata = metadata(content).with("labels", labels);
    OwnerPod pod = content.pod();
    if (pod != null) {
      var owner = JsonBody.ofKind("v1", "Pod").with("name", pod.name()).with("uid", pod.uid());
      metadata.with("ownerReferences", List.of(owner));
    }
    return apply(content, "", object(metadata));
  }

  /** Applies the status subresource. */
  ApiRequest applyStatus(StatusContent content) {
    var status =
        JsonBody.of("node", content.node())
            .with("serviceName", content.service().name())
            .with("serviceNamespace", content.service().namespace());
    Set<String> names = content.interfaces();
    if (protocol == AnnouncingProtocol.BGP) {
      status.with("peers", names);
    } else if (!names.isEmpty()) {
      status.with("interfaces", names.stream().map(name -> JsonBody.of("name", name)).toList());
    }
    return apply(content, "/status", object(metadata(content)).with("status", status));
  }

  private JsonBody metadata(StatusContent content) {
    return JsonBody.of("name", protocol.objectName(content)).with("namespace", place.namespace());
  }

  private JsonBody object(JsonBody metadata) {
    return JsonBody.ofKind(GROUP_VERSION, protocol.kind()).with("metadata", metadata);
  }

  private ApiRequest apply(StatusContent content, String subresource, JsonBody body) {
    String path = statusPath(protocol.objectName(content)) + subresource + MANAGED + "&force=true";
    return new ApiRequest("PATCH", path, APPLY, body.text());
  }

  /** Deletes an object with a UID precondition, which spares a recreated one. */
  ApiRequest deleteObject(String name, String uid) {
    var body =
        JsonBody.ofKind("v1", "DeleteOptions").with("preconditions", JsonBody.of("uid", uid));
    return new ApiRequest("DELETE", statusPath(name), JSON, body.text());
  }

  ApiRequest postEvent(ServiceEvent event, Instant since, Instant now) {
    String namespace = event.service().namespace();
    var metadata = JsonBody.of("name", event.name()).with("namespace", namespace);
    var involved =
        JsonBody.ofKind("v1", "Service")
            .with("name", event.service().name())
            .with("namespace", namespace)
            .with("uid", event.uid());
    ServiceEvent.Reason reason = event.reason();
    var body =
        JsonBody.event(metadata, involved, reason.text(), reason.type(), event.message(), node)
            .reportedBy(node)
            .occurred(event.count(), since, event.count() == 1 ? since : now);
    String path = "/api/v1/namespaces/" + encode(namespace) + "/events";
    return new ApiRequest("POST", path + MANAGED, JSON, body.text());
  }

  /** Puts another key into the Secret, if it still has that version. */
  ApiRequest rotateKey(String resourceVersion, String key, Instant now) {
    String base64 = Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.US_ASCII));
    var metadata =
        JsonBody.of("resourceVersion", resourceVersion)
            .with("annotations", JsonBody.of(KeyRotation.ROTATED_AT, now));
    var body =
        JsonBody.of("metadata", metadata).with("data", JsonBody.of(place.secretKey(), base64));
    String path =
        "/api/v1/namespaces/" + encode(place.namespace()) + "/secrets/" + encode(place.secret());
    return new ApiRequest("PATCH", path + MANAGED, MERGE, body.text());
  }

  private String statusPath(String name) {
    return "/apis/%s/namespaces/%s/%s/%s"
        .formatted(GROUP_VERSION, encode(place.namespace()), protocol.resource(), encode(name));
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
