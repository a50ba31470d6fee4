package dev.starling.kube.watch.readers;

import dev.starling.election.ServiceIp;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Interner;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.KubeEndpoints;
import dev.starling.kube.model.KubeEndpoints.Endpoint;
import dev.starling.kube.model.ObjectName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads EndpointSlices. By default it keeps one servable endpoint for each node, so that Pod churn
 * on the same nodes changes nothing. It drops slices without a Service, and treats an overlong node
 * name as missing.
 */
public final class SliceReader implements ObjectReader<KubeEndpoints> {
  public static final String SERVICE_LABEL = "kubernetes.io/service-name";
  private static final int NAME_LENGTH_MAX = 253;
  private static final int ENDPOINT_BYTES = 32;
  private static final Comparator<Endpoint> BY_NODE =
      Comparator.comparing(Endpoint::node, Comparator.nullsFirst(Comparator.naturalOrder()));

  /** Interns the endpoints, because many slices refer to the same few nodes. */
  private final Interner<Endpoint> shared = new Interner<>();

  private final Interner<Hints> sharedHints = new Interner<>();
  private final boolean keepsUnready;

  public SliceReader() {
    this(false);
  }

  private SliceReader(boolean keepsUnready) {
    this.keepsUnready = keepsUnready;
  }

  /** Returns a reader that also keeps an endpoint of each node where none is ready. */
  public static SliceReader withUnready() {
    return new SliceReader(true);
  }

  /** Returns a reader like {@link #withUnready} that also keeps the ready Pods. */
  public static ObjectReader<CountedSlice> counting() {
    return withUnready()::readCounted;
  }

  private @Nullable ApiObject<CountedSlice> readCounted(JsonParser json) throws IOException {
    Draft draft = new Draft();
    draft.metadata.read(json, draft::field);
    KubeEndpoints kept = draft.kept();
    if (kept == null) {
      return draft.metadata.with(null, 0);
    }
    // kube-proxy ignores a slice of host names.
    List<CountedSlice.Pod> pods = draft.addressType.equals("FQDN") ? List.of() : draft.pods;
    var slice = new CountedSlice(kept, draft.addressType.equals("IPv6"), draft.tcpPort, pods);
    return draft.metadata.with(
        slice, draft.metadata.bytes() + bytes(kept) + slice.bytes(sharedHints));
  }

  @Override
  public @Nullable ApiObject<KubeEndpoints> read(JsonParser json) throws IOException {
    Draft draft = new Draft();
    draft.metadata.read(json, draft::field);
    KubeEndpoints kept = draft.kept();
    return draft.metadata.with(kept, kept == null ? 0 : draft.metadata.bytes() + bytes(kept));
  }

  private long bytes(KubeEndpoints slice) {
    long sum = 0;
    for (Endpoint each : slice.endpoints()) {
      String node = each.node();
      sum += Weight.REFERENCE;
      if (node != null && (node.length() > Weight.FREE_LENGTH_MAX || !shared.isShared(each))) {
        sum += ENDPOINT_BYTES + Weight.of(node);
      }
    }
    return sum;
  }

  private @Nullable Endpoint endpoint(JsonParser json, List<CountedSlice.Pod> pods)
      throws IOException {
    Conditions found = new Conditions();
    JsonStream.object(json, found::field);
    var read = new Endpoint(found.node, found.ready, found.serving);
    if (found.address != null && read.isReady() && !found.terminating) {
      pods.add(new CountedSlice.Pod(found.node, found.address, sharedHints.one(found.hints)));
    }
    boolean servable = read.isServable();
    return servable || keepsUnready
        ? shared.one(new Endpoint(found.node, keepsUnready ? read.isReady() : servable, servable))
        : null;
  }

  private static final class Conditions {
    private @Nullable String node;
    private @Nullable Boolean ready;
    private @Nullable Boolean serving;
    private boolean terminating;
    private Hints hints = Hints.NONE;
    private @Nullable ServiceIp address;

    void field(String name, JsonParser json) throws IOException {
      switch (name) {
        case "nodeName" -> {
          String text = JsonStream.text(json);
          node = text == null || text.length() > NAME_LENGTH_MAX ? null : text;
        }
        // kube-proxy uses only the first address.
        case "addresses" ->
            address =
                JsonStream.texts(json).stream().findFirst().map(ServiceIp::parse).orElse(null);
        case "hints" -> hints = Hints.read(json);
        case "conditions" -> JsonStream.object(json, this::condition);
        default -> {}
      }
    }

    private void condition(String name, JsonParser json) {
      switch (name) {
        case "ready" -> ready = JsonStream.truth(json);
        case "serving" -> serving = JsonStream.truth(json);
        case "terminating" -> terminating = Boolean.TRUE.equals(JsonStream.truth(json));
        default -> {}
      }
    }
  }

  private static final class Port {
    private int number;
    private boolean tcp = true;

    /** Returns the number of a TCP port, or else null. */
    @Nullable Integer read(JsonParser json) throws IOException {
      JsonStream.object(json, this::field);
      return tcp && number > 0 && number <= Character.MAX_VALUE ? number : null;
    }

    private void field(String name, JsonParser json) throws IOException {
      if (name.equals("port")) {
        number = JsonStream.number(json, 0);
      } else if (name.equals("protocol")) {
        tcp = JsonStream.textOrEmpty(json).equals("TCP");
      }
    }
  }

  private final class Draft {
    private final Metadata metadata = Metadata.withLabel(SERVICE_LABEL::equals);
    private final List<CountedSlice.Pod> pods = new ArrayList<>();
    private List<Endpoint> endpoints = List.of();
    private String addressType = "";
    private int tcpPort;

    void field(String name, JsonParser json) throws IOException {
      if (name.equals("endpoints")) {
        pods.clear();
        endpoints = JsonStream.list(json, element -> endpoint(element, pods));
      } else if (name.equals("addressType")) {
        addressType = JsonStream.textOrEmpty(json);
      } else if (name.equals("ports")) {
        tcpPort = JsonStream.list(json, it -> new Port().read(it)).stream().findFirst().orElse(0);
      }
    }

    private @Nullable KubeEndpoints kept() {
      String service = metadata.labels().get(SERVICE_LABEL);
      if (service == null || service.isEmpty()) {
        return null;
      }
      Set<Endpoint> onePerNode = new TreeSet<>(BY_NODE);
      endpoints.stream().filter(Endpoint::isReady).forEach(onePerNode::add);
      endpoints.stream().filter(Endpoint::isServable).forEach(onePerNode::add);
      onePerNode.addAll(endpoints);
      return new KubeEndpoints(
          new ObjectName(metadata.name().namespace(), service), List.copyOf(onePerNode));
    }
  }
}
