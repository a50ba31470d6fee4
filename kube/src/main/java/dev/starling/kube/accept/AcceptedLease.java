package dev.starling.kube.accept;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.kube.accept.rules.Configuration;
import dev.starling.kube.accept.rules.IpsInUse;
import dev.starling.kube.accept.rules.Refusal;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.ApiRefusedException;
import dev.starling.kube.client.ApiRequest;
import dev.starling.kube.client.ApiRequests;
import dev.starling.kube.client.KubeResource;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ApiStatus;
import dev.starling.kube.client.json.JsonBody;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.Violation.ObjectKey;
import dev.starling.kube.model.bgp.BgpKind;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests for the Lease object {@value #NAME}, and for Events about refused edits and kept
 * IPs. Each one blocks.
 *
 * <p>An annotation of that Lease holds the last accepted version of every pool, advertisement and
 * BGP object. Suppose that an edit breaks a pool, and then n3 restarts. n1 and n2 remember the pool
 * as it was, but n3 would know only the broken one, and would announce none of its IPs. It reads
 * the earlier version here. The Lease serves only as storage, and has no holder.
 *
 * <p>All speakers write it. An update names the version that was read, so if n1 and n2 write at
 * once, one of them fails and reads the other's copy first.
 */
public final class AcceptedLease {
  public static final String NAME = "starling-accepted";
  public static final String ANNOTATION = "starling.dev/accepted";
  private static final long REQUEST_MILLIS = 5_000;
  private static final int CONFLICT = 409;
  private static final int EVENT_PREFIX_MAX = 200;
  private static final ObjectReader<Metadata> METADATA =
      json -> {
        Metadata metadata = MetadataReader.withAnnotation(ANNOTATION::equals).readObject(json);
        return metadata.with(metadata);
      };

  private final ApiRequests api;
  private final String leases;
  private final String metallbNamespace;
  private final String node;

  /** The text of the Lease at one resource version. */
  public record Read(String text, String version) {}

  public AcceptedLease(ApiConnection api, String namespace, String metallbNamespace, String node) {
    this.api = new ApiRequests(api, KubeTimes.DEFAULTS);
    this.metallbNamespace = metallbNamespace;
    this.node = node;
    leases =
        "/apis/coordination.k8s.io/v1/namespaces/" + KubeResource.encode(namespace) + "/leases";
  }

  /** Returns null if the Lease does not exist. */
  public @Nullable Read read() throws IOException {
    try {
      var request = ApiRequests.get(leases + "/" + NAME);
      Metadata lease = Objects.requireNonNull(api.object(request, METADATA, REQUEST_MILLIS).kept());
      return new Read(lease.annotations().getOrDefault(ANNOTATION, ""), lease.version());
    } catch (ApiRefusedException e) {
      if (e.status().code() == ApiStatus.NOT_FOUND) {
        return null;
      }
      throw e;
    }
  }

  /** Replaces what was read. Returns false if another speaker has written since. */
  public boolean write(@Nullable Read read, String text) throws IOException {
    JsonBody metadata =
        JsonBody.of("name", NAME).with("annotations", JsonBody.of(ANNOTATION, text));
    JsonBody lease = JsonBody.ofKind("coordination.k8s.io/v1", "Lease").with("metadata", metadata);
    if (read == null) {
      // Unlike a POST, an apply needs the right to create this one Lease only.
      return send("PATCH", leases + "/" + NAME, "application/apply-patch+yaml", lease);
    }
    metadata.with("resourceVersion", read.version());
    return send("PATCH", leases + "/" + NAME, "application/merge-patch+json", lease);
  }

  /** Posts a Warning on the object. All speakers give it one name, so it appears once. */
  public void post(Refusal refusal) throws IOException {
    ObjectKey object = refusal.object();
    BgpKind bgp =
        Stream.of(BgpKind.values())
            .filter(kind -> kind.title().equals(object.kind()))
            .findFirst()
            .orElse(null);
    String group = "metallb.io/" + (bgp == null ? "v1beta1" : bgp.version());
    String resource = bgp == null ? object.kind().toLowerCase(Locale.ROOT) + "s" : bgp.resource();
    String namespace = "/namespaces/" + KubeResource.encode(metallbNamespace) + "/";
    Metadata found = find("/apis/" + group + namespace + resource, object.name());
    String uid = found == null ? "" : found.uid();
    String identity = object + uid + (found == null ? 0 : found.generation());
    JsonBody involved =
        JsonBody.ofKind(group, object.kind())
            .with("name", object.name())
            .with("namespace", metallbNamespace)
            .with("uid", uid);
    String reason = object.kind().equals(Configuration.POOL) ? "InvalidPool" : "EditRefused";
    post(
        new ObjectName(metallbNamespace, object.name()),
        involved,
        identity,
        reason,
        refusal.text());
  }

  /** Posts a Warning on the Service, likewise once. */
  public void post(IpsInUse.Entry kept) throws IOException {
    ObjectName service = kept.service();
    JsonBody involved =
        JsonBody.ofKind("v1", "Service")
            .with("name", service.name())
            .with("namespace", service.namespace())
            .with("uid", kept.uid());
    post(service, involved, kept.uid(), "IPKept", kept.text() + ". " + kept.remedy());
  }

  private void post(
      ObjectName object, JsonBody involved, String identity, String reason, String text)
      throws IOException {
    long serial =
        UUID.nameUUIDFromBytes((identity + text).getBytes(UTF_8)).getMostSignificantBits();
    String name = JsonBody.cut(object.name(), EVENT_PREFIX_MAX) + "." + Long.toHexString(serial);
    Instant now = Instant.now();
    JsonBody event =
        JsonBody.event(JsonBody.of("name", name), involved, reason, "Warning", text, node)
            .reportedBy(node)
            .occurred(1, now, now);
    send(
        "POST",
        "/api/v1/namespaces/" + KubeResource.encode(object.namespace()) + "/events",
        "application/json",
        event);
  }

  /** Lists one object, because the speakers have no right to get it. */
  private @Nullable Metadata find(String path, String name) throws IOException {
    String query = "fieldSelector=" + KubeResource.encode("metadata.name=" + name);
    List<ApiObject<Metadata>> found = new ArrayList<>();
    var resource = new KubeResource<>(name, path, query, null, false, METADATA);
    api.list(resource, METADATA, REQUEST_MILLIS, 1, found::addAll);
    return found.isEmpty() ? null : found.getFirst().kept();
  }

  private boolean send(String method, String path, String type, JsonBody body) throws IOException {
    String managed = path + "?fieldManager=" + JsonBody.MANAGER;
    try {
      api.perform(new ApiRequest(method, managed, type, body.text()), REQUEST_MILLIS);
      return true;
    } catch (ApiRefusedException e) {
      if (e.status().code() == CONFLICT) {
        return false;
      }
      throw e;
    }
  }
}
