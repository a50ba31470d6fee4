package dev.starling.kube.watch.readers;

import dev.starling.election.ServiceIp;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.Binder;
import dev.starling.kube.client.json.Interner;
import dev.starling.kube.client.json.Metadata;
import dev.starling.kube.client.json.MetadataReader;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.Weight;
import dev.starling.kube.model.KubeEndpoints;
import dev.starling.kube.model.KubeEndpoints.Endpoint;
import dev.starling.kube.model.ObjectName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads EndpointSlices, which say whether a Service has a Pod that can serve, and on which nodes.
 * With {@code externalTrafficPolicy: Local}, only those nodes may announce its IP, because any
 * other would drop the traffic.
 *
 * <p>A slice has up to 1,000 Pods, and changes with each of them. This reader keeps one endpoint
 * for each node, and all slices share those instances. If a Pod on n1 replaces another on n1, the
 * endpoints stay equal, and a large cluster's slices fit into the heap. Only {@link #counting} also
 * keeps the Pods' addresses, in a packed form.
 *
 * <p>A slice without a Service is dropped, and an overlong node name reads as missing. {@code
 * ObjectReadersTest} shows what is kept. For one thread.
 */
public final class SliceReader implements ObjectReader<KubeEndpoints> {
  public static final String SERVICE_LABEL = "kubernetes.io/service-name";
  private static final int NAME_LENGTH_MAX = 253;
  private static final int ENDPOINT_BYTES = 32;
  private static final Comparator<Endpoint> BY_NODE =
      Comparator.comparing(Endpoint::node, Comparator.nullsFirst(Comparator.naturalOrder()));
  private static final Binder<Slice> BINDER =
      MetadataReader.withLabel(SERVICE_LABEL::equals).binder(Slice.class);

  /** Interns the endpoints, because many slices refer to the same few nodes. */
  private final Interner<Endpoint> shared = new Interner<>();

  private final Interner<Hints> sharedHints = new Interner<>();

  private record Slice(
      Metadata metadata, String addressType, List<Entry> endpoints, List<Port> ports) {}

  /** One of the slice's {@code endpoints}. */
  private record Entry(
      @Nullable String nodeName, List<String> addresses, Conditions conditions, Targets hints) {
    @Nullable String node() {
      return nodeName == null || nodeName.length() > NAME_LENGTH_MAX ? null : nodeName;
    }

    Endpoint endpoint() {
      return new Endpoint(node(), conditions.ready, conditions.serving);
    }
  }

  private record Conditions(
      @Nullable Boolean ready, @Nullable Boolean serving, boolean terminating) {}

  private record Targets(List<Target> forZones, List<Target> forNodes) {
    Hints kept() {
      return forZones.isEmpty() && forNodes.isEmpty()
          ? Hints.NONE
          : new Hints(names(forZones), names(forNodes));
    }

    private static List<String> names(List<Target> targets) {
      return targets.stream().map(Target::name).filter(Objects::nonNull).toList();
    }
  }

  private record Target(@Nullable String name) {}

  /** A port without a protocol is one of TCP. */
  private record Port(@Nullable String protocol, int port) {
    boolean isTcp() {
      return (protocol == null || protocol.equals("TCP"))
          && port > 0
          && port <= Character.MAX_VALUE;
    }
  }

  /** Returns a reader that also keeps the ready Pods. */
  public static ObjectReader<CountedSlice> counting() {
    return new SliceReader()::readCounted;
  }

  private @Nullable ApiObject<CountedSlice> readCounted(JsonParser json) throws IOException {
    Slice slice = BINDER.read(json);
    KubeEndpoints kept = kept(slice);
    if (kept == null) {
      return slice.metadata.with(null);
    }
    int tcpPort = slice.ports.stream().filter(Port::isTcp).findFirst().map(Port::port).orElse(0);
    // kube-proxy ignores a slice of host names.
    List<CountedSlice.Pod> pods = slice.addressType.equals("FQDN") ? List.of() : readyPods(slice);
    var counted = new CountedSlice(kept, slice.addressType.equals("IPv6"), tcpPort, pods);
    return slice.metadata.with(
        counted, slice.metadata.bytes() + bytes(kept) + counted.bytes(sharedHints));
  }

  @Override
  public @Nullable ApiObject<KubeEndpoints> read(JsonParser json) throws IOException {
    Slice slice = BINDER.read(json);
    KubeEndpoints kept = kept(slice);
    return slice.metadata.with(kept, kept == null ? 0 : slice.metadata.bytes() + bytes(kept));
  }

  /** Returns the best endpoint of each node: a ready one, else a servable one, else any. */
  private @Nullable KubeEndpoints kept(Slice slice) {
    String service = slice.metadata.labels().getOrDefault(SERVICE_LABEL, "");
    if (service.isEmpty()) {
      return null;
    }
    List<Endpoint> endpoints = new ArrayList<>();
    for (Entry entry : slice.endpoints) {
      Endpoint read = entry.endpoint();
      endpoints.add(shared.one(new Endpoint(read.node(), read.isReady(), read.isServable())));
    }
    Set<Endpoint> onePerNode = new TreeSet<>(BY_NODE);
    endpoints.stream().filter(Endpoint::isReady).forEach(onePerNode::add);
    endpoints.stream().filter(Endpoint::isServable).forEach(onePerNode::add);
    onePerNode.addAll(endpoints);
    return new KubeEndpoints(
        new ObjectName(slice.metadata.name().namespace(), service), List.copyOf(onePerNode));
  }

  private List<CountedSlice.Pod> readyPods(Slice slice) {
    List<CountedSlice.Pod> pods = new ArrayList<>();
    for (Entry entry : slice.endpoints) {
      // kube-proxy uses only the first address.
      ServiceIp address =
          entry.addresses.isEmpty() ? null : ServiceIp.parse(entry.addresses.getFirst());
      if (address != null && entry.endpoint().isReady() && !entry.conditions.terminating) {
        pods.add(new CountedSlice.Pod(entry.node(), address, sharedHints.one(entry.hints.kept())));
      }
    }
    return pods;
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
}
