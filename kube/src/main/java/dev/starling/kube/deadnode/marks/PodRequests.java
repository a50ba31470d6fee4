package dev.starling.kube.deadnode.marks;

import dev.starling.core.json.JsonFaults;
import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.ApiRefusedException;
import dev.starling.kube.client.ApiRequest;
import dev.starling.kube.client.ApiRequests;
import dev.starling.kube.client.ApiRequests.Receiver;
import dev.starling.kube.client.KubeResource;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ApiStatus;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.JsonBody;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.deadnode.marks.json.BackendServiceReader;
import dev.starling.kube.deadnode.marks.json.MarkBodies;
import dev.starling.kube.deadnode.marks.json.PodSliceReader;
import dev.starling.kube.deadnode.marks.rules.Action;
import dev.starling.kube.deadnode.marks.rules.MarkerInput;
import dev.starling.kube.deadnode.marks.rules.PodRef;
import dev.starling.kube.deadnode.marks.rules.Scope;
import dev.starling.kube.deadnode.marks.rules.Slice;
import dev.starling.kube.deadnode.marks.rules.WriteResult;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.watch.readers.ServiceReader;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The API requests for marking a dead node's Pods as not ready, over one connection: the list of
 * EndpointSlices from which the Pods are chosen, the mark, its Event, and the check of the right to
 * mark. Thread-safe; each call blocks for a bounded time.
 *
 * <p>A mark that arrives late may hit a healthy Pod. n3 may be back by then, or a StatefulSet may
 * have recreated the Pod under the same name. So a mark names the Pod's UID, and tells the API
 * server to give up after 2 s.
 *
 * <p>A list that is too large fails as a whole. A part of it could lack a Service that has no other
 * endpoint than the Pod, or that opts out, and the Pod would be marked wrongly. {@code DeadNodesIT}
 * runs these requests against a real API server.
 */
public final class PodRequests {
  private static final long LIST_MILLIS = 10_000;

  /** The API server abandons a write after this time, because a late write is a false mark. */
  private static final int WRITE_SECONDS = 2;

  /** With more namespaces, one list of the whole cluster is quicker. */
  private static final int NAMESPACES_MAX = 20;

  private static final int ENDPOINTS_MAX = 50_000;
  private static final int PAGES_MAX = 200;
  private static final Pattern OTHER_POD = Pattern.compile("metadata\\.uid|UID in");
  private static final String JSON = "application/json";
  private static final String SLICES = "/apis/discovery.k8s.io/v1";
  private static final JsonFactory FACTORY = JsonStream.factory();

  private final ApiRequests api;
  private final String speaker;

  private record AccessReview(Status status) {}

  private record Status(boolean allowed) {}

  /** {@code speaker} is this speaker's node. */
  public PodRequests(ApiConnection connection, String speaker) {
    api = new ApiRequests(connection, KubeTimes.DEFAULTS);
    this.speaker = speaker;
  }

  /** Returns all slices of the namespaces, with the Pods of the nodes. */
  public List<Slice> slices(Set<String> namespaces, Set<String> nodes) throws IOException {
    boolean everywhere = namespaces.contains(Scope.EVERYWHERE);
    List<String> scopes =
        everywhere || namespaces.size() > NAMESPACES_MAX
            ? List.of("")
            : namespaces.stream().map(each -> "/namespaces/" + KubeResource.encode(each)).toList();
    List<Slice> slices = new ArrayList<>();
    int[] endpoints = {0};
    for (String scope : scopes) {
      String path = SLICES + scope + "/endpointslices";
      list(
          KubeResource.all("endpointslices", path, new PodSliceReader(nodes)),
          slice -> {
            if (everywhere || namespaces.contains(slice.service().namespace())) {
              slices.add(slice);
              endpoints[0] += 1 + slice.endpoints().size();
            }
            if (endpoints[0] > ENDPOINTS_MAX) {
              throw new IOException(
                  "the namespaces have more than " + ENDPOINTS_MAX + " endpoints");
            }
          });
    }
    return everywhere ? withChoices(slices) : slices;
  }

  /** Adds each Service's choice. This needs a list, because the watch keeps only LoadBalancers. */
  private List<Slice> withChoices(List<Slice> slices) throws IOException {
    Map<ObjectName, Slice.Choice> choices = new HashMap<>();
    slices.forEach(it -> choices.put(it.service(), Slice.Choice.NONE));
    list(
        KubeResource.all("services", "/api/v1/services", new BackendServiceReader()),
        it -> choices.replace(it.getKey(), it.getValue()));
    return slices.stream()
        .map(it -> it.with(choices.getOrDefault(it.service(), it.choice())))
        .toList();
  }

  /** Returns the namespaces in which a Service opts in. */
  public SortedSet<String> optedInNamespaces() throws IOException {
    SortedSet<String> namespaces = new TreeSet<>();
    list(
        KubeResource.all(
            "services", "/api/v1/services", new ServiceReader(Scope.ANNOTATION::equals)),
        service -> {
          if (Scope.optsIn(service)) {
            namespaces.add(service.name().namespace());
          }
        });
    return namespaces;
  }

  private <T> void list(KubeResource<T> resource, Receiver<T> receiver) throws IOException {
    Receiver<List<ApiObject<T>>> pages =
        page -> {
          for (ApiObject<T> object : page) {
            T kept = object.kept();
            if (kept != null) {
              receiver.accept(kept);
            }
          }
        };
    api.list(resource, resource.reader(), LIST_MILLIS, PAGES_MAX, pages);
  }

  /** Sets the Pod's condition Ready to False. */
  public MarkerInput.Written mark(Action.Mark mark) {
    PodRef pod = mark.pod();
    String path =
        "/api/v1/namespaces/%s/pods/%s/status?fieldManager=%s&timeout=%ss"
            .formatted(pod.namespace(), pod.name(), JsonBody.MANAGER, WRITE_SECONDS);
    String body = MarkBodies.mark(mark, speaker, Instant.now());
    var request = new ApiRequest("PATCH", path, "application/strategic-merge-patch+json", body);
    try {
      api.perform(request, TimeUnit.SECONDS.toMillis(WRITE_SECONDS + 1));
      return new MarkerInput.Written(mark, WriteResult.MARKED, "");
    } catch (ApiRefusedException e) {
      return new MarkerInput.Written(mark, resultOf(e.status()), ApiConnection.reason(e));
    } catch (IOException | RuntimeException e) {
      return new MarkerInput.Written(mark, WriteResult.FAILED, ApiConnection.reason(e));
    }
  }

  private static WriteResult resultOf(ApiStatus status) {
    return switch (status.code()) {
      case 404 -> WriteResult.GONE;
      case 409 -> OTHER_POD.matcher(status.text()).find() ? WriteResult.GONE : WriteResult.FAILED;
      case 422 -> OTHER_POD.matcher(status.text()).find() ? WriteResult.GONE : WriteResult.REFUSED;
      case 400, 401, 403 -> WriteResult.REFUSED;
      default -> WriteResult.FAILED;
    };
  }

  public void event(Action.PodEvent event) throws IOException {
    String path = "/api/v1/namespaces/" + event.pod().namespace() + "/events";
    api.perform(
        new ApiRequest("POST", path, JSON, MarkBodies.event(event, speaker, Instant.now())),
        LIST_MILLIS);
  }

  /** Returns those of the namespaces in which this account may not mark Pods. */
  public Set<String> denied(Set<String> namespaces) throws IOException {
    Set<String> denied = new TreeSet<>();
    // One review of the whole cluster saves one for each namespace.
    if (!mayMark("")) {
      for (String namespace : namespaces) {
        if (namespace.equals(Scope.EVERYWHERE) || !mayMark(namespace)) {
          denied.add(namespace);
        }
      }
    }
    return denied;
  }

  private boolean mayMark(String namespace) throws IOException {
    String path = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
    var request = new ApiRequest("POST", path, JSON, MarkBodies.review(namespace));
    try (InputStream in = api.open(request, LIST_MILLIS);
        JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), in)) {
      json.nextToken();
      return Binder.of(AccessReview.class).read(json).status.allowed;
    } catch (JacksonException e) {
      throw JsonFaults.checked(e);
    }
  }
}
