package dev.starling.kube.watch.readers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.step.bgpplan.Rejection;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ApiStatus;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.ObjectList;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.client.json.WatchEvent;
import dev.starling.kube.model.AddressPool;
import dev.starling.kube.model.KubeEndpoints;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.L2Advertisement;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.ServicePods;
import dev.starling.kube.model.ServiceTraffic;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.SpeakerPod;
import dev.starling.kube.model.bgp.BgpObject;
import dev.starling.kube.model.bgp.BgpObjects;
import dev.starling.kube.plan.bgp.BgpCluster;
import dev.starling.kube.watch.cache.codec.BgpCodec;
import dev.starling.kube.watch.cache.codec.CacheBytes;
import dev.starling.kube.watch.cache.codec.CacheContent;
import dev.starling.kube.write.frrk8s.rules.FrrK8sReaders;
import dev.starling.kube.write.frrk8s.rules.Observed;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** What must hold of whatever an API server sends, and of whatever a cache file has in it. */
final class InputsCheck {
  private static final JsonFactory FACTORY = JsonStream.factory();

  private static final List<ObjectReader<?>> READERS =
      List.of(
          new ServiceReader(_ -> true),
          new SliceReader(),
          SliceReader.counting(),
          new NodeReader(_ -> true),
          new PodReader(),
          // No annotation of the API has a space in its key, so the cache file uses one.
          new PoolReader(key -> !key.contains(" ")),
          PoolReader.withDefinition(key -> !key.contains(" ")),
          new AdvertisementReader(),
          new BgpObjectReader(),
          BgpObjectReader.ofSecrets("n1"),
          new SecretReader("secretkey"));
  private static final List<ObjectReader<?>> UNCACHED =
      List.of(
          (ObjectReader<Observed.Node>) FrrK8sReaders::node,
          (ObjectReader<Observed.Stored>) FrrK8sReaders::configuration,
          (ObjectReader<Observed.NodeState>) FrrK8sReaders::nodeState,
          (ObjectReader<Observed.Session>) FrrK8sReaders::session);

  private static final KubeService COUNTED =
      new KubeService(
          new ObjectName("shop", "web"),
          "",
          "",
          "LoadBalancer",
          null,
          "Local",
          new TreeMap<>(),
          new TreeMap<>(),
          List.of("192.0.2.10", "2001:db8::10"),
          ServiceTraffic.NONE,
          0,
          ServicePods.USUAL);

  private InputsCheck() {}

  /** Takes the bytes for an object, a list and an event of each kind, a cache and a refusal. */
  static void check(byte[] bytes) {
    READERS.forEach(reader -> ofKind(reader, bytes));
    UNCACHED.forEach(reader -> ofKind(reader, bytes));
    if (CacheBytes.decode(bytes) instanceof CacheContent.Good(Snapshot snapshot)) {
      comesBack(snapshot);
    }
    try {
      comesBack(BgpCodec.read(() -> new ByteArrayInputStream(bytes), Integer.MAX_VALUE));
    } catch (IOException | JacksonException e) {
      assertThat(e).hasMessageMatching("(?s).+");
    }
    isOneLine(ApiStatus.ofBody(FACTORY, 500, new String(bytes, StandardCharsets.UTF_8)));
  }

  /**
   * The object that the bytes are, or null; none without a name, and none that a cache would not
   * give back as it was.
   */
  static <T> @Nullable ApiObject<T> object(ObjectReader<T> reader, byte[] bytes) {
    ApiObject<T> read = read(bytes, json -> json.nextToken() == null ? null : reader.read(json));
    if (read != null) {
      isWhole(read);
    }
    return read;
  }

  private static <T> void ofKind(ObjectReader<T> reader, byte[] bytes) {
    object(reader, bytes);
    ObjectList<T> list = read(bytes, json -> ObjectList.read(json, reader));
    if (list != null) {
      assertThat(list.version()).isNotEmpty();
      list.objects().forEach(InputsCheck::isWhole);
    }
    switch (read(bytes, json -> WatchEvent.read(json, reader))) {
      case WatchEvent.Changed<T>(ApiObject<T> object) -> isWhole(object);
      case WatchEvent.Deleted<T>(ApiObject<T> object) -> isWhole(object);
      case WatchEvent.Failed<T>(ApiStatus status) -> isOneLine(status);
      case null, default -> {}
    }
  }

  private static void isWhole(ApiObject<?> object) {
    assertThat(object.name().name()).isNotEmpty();
    assertThat(object.bytes()).isNotNegative();
    Object kept = object.kept();
    if (kept instanceof BgpObject bgp) {
      comesBack(new BgpObjects(new TreeMap<>(Map.of("bgppeers", List.of(bgp))), new TreeMap<>()));
      for (Rejection rejection : BgpCluster.planWith(bgp).peering().rejected()) {
        assertThat((rejection.what() + rejection.detail()).chars())
            .noneMatch(Character::isISOControl);
      }
    } else if (kept instanceof Observed.NodeState state) {
      assertThat(state.failure().chars()).noneMatch(Character::isISOControl);
    } else if (kept != null
        && kept.getClass().getEnclosingClass() != Observed.class
        && !(kept instanceof SecretReader.KeyValue)) {
      comesBack(only(kept));
    }
  }

  private static void comesBack(Snapshot snapshot) {
    // JSON can spell half a character, UTF-8 cannot; an API server has none.
    if (StandardCharsets.UTF_8.newEncoder().canEncode(snapshot.toString())) {
      assertThat(CacheBytes.decode(CacheBytes.encode(snapshot)))
          .isEqualTo(new CacheContent.Good(snapshot));
    }
  }

  private static void comesBack(BgpObjects objects) {
    var out = new ByteArrayOutputStream();
    try {
      assertThat(BgpCodec.write(objects, out, Integer.MAX_VALUE)).isTrue();
      assertThat(BgpCodec.read(() -> new ByteArrayInputStream(out.toByteArray()), out.size()))
          .isEqualTo(objects);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Snapshot only(Object kept) {
    SortedMap<ObjectName, KubeService> services = new TreeMap<>();
    List<KubeEndpoints> slices = new ArrayList<>();
    SortedMap<String, KubeNode> nodes = new TreeMap<>();
    SortedMap<String, SpeakerPod> pods = new TreeMap<>();
    SortedMap<String, AddressPool> pools = new TreeMap<>();
    SortedMap<String, L2Advertisement> advertisements = new TreeMap<>();
    switch (kept) {
      case KubeService service -> services.put(service.name(), service);
      case KubeEndpoints slice -> slices.add(slice);
      case CountedSlice slice ->
          services.put(COUNTED.name(), CountedSlice.withCounts(COUNTED, List.of(slice)));
      case KubeNode node -> nodes.put(node.name(), node);
      case SpeakerPod pod -> pods.put(pod.name(), pod);
      case AddressPool pool -> pools.put(pool.name(), pool);
      case L2Advertisement ad -> advertisements.put(ad.name(), ad);
      default -> throw new AssertionError("of no kind that a cache has: " + kept);
    }
    return new Snapshot(services, slices, nodes, pods, new Snapshot.MetalLb(pools, advertisements));
  }

  private static void isOneLine(ApiStatus status) {
    assertThat(status.text()).hasSizeLessThanOrEqualTo(ApiStatus.TEXT_LENGTH);
    assertThat(status.text().chars()).noneMatch(Character::isISOControl);
    assertThat(status.retryAfterSeconds()).isNotNegative();
  }

  /** Reads something. */
  @FunctionalInterface
  private interface Read<T> {
    @Nullable T from(JsonParser json) throws IOException;
  }

  /** What was read, or null if the stream was at fault. */
  private static <T> @Nullable T read(byte[] bytes, Read<T> read) {
    try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), bytes)) {
      return read.from(json);
    } catch (IOException | JacksonException _) {
      return null;
    }
  }
}
