package dev.starling.kube.watch.cache.codec;

import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.client.json.ObjectReader;
import dev.starling.kube.model.AddressPool;
import dev.starling.kube.model.KubeEndpoints;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.L2Advertisement;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.SpeakerPod;
import dev.starling.kube.watch.readers.AdvertisementReader;
import dev.starling.kube.watch.readers.NodeReader;
import dev.starling.kube.watch.readers.PodReader;
import dev.starling.kube.watch.readers.PoolReader;
import dev.starling.kube.watch.readers.ServiceReader;
import dev.starling.kube.watch.readers.SliceReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * Reads the body of a cache file with the same readers as API responses, so that a speaker plans
 * the same from either. It keeps every annotation, because the writer stored only those that
 * matter. A list that it does not know is skipped, so that a later release can add one.
 */
final class SnapshotReader {
  private final SortedMap<ObjectName, KubeService> services = new TreeMap<>();
  private final List<KubeEndpoints> endpoints = new ArrayList<>();
  private final SortedMap<String, KubeNode> nodes = new TreeMap<>();
  private final SortedMap<String, SpeakerPod> speakers = new TreeMap<>();
  private final SortedMap<String, AddressPool> pools = new TreeMap<>();
  private final SortedMap<String, L2Advertisement> advertisements = new TreeMap<>();
  private boolean metalLb;

  void field(String name, JsonParser json) throws IOException {
    switch (name) {
      case SnapshotWriter.SERVICES ->
          objects(
              json,
              new ServiceReader(_ -> true),
              (key, service) -> services.put(key, StoredServices.restore(service)));
      case SnapshotWriter.SLICES ->
          objects(json, new SliceReader(), (_, slice) -> endpoints.add(slice));
      case SnapshotWriter.NODES ->
          objects(json, new NodeReader(_ -> true), (key, node) -> nodes.put(key.name(), node));
      case SnapshotWriter.PODS ->
          objects(json, new PodReader(), (key, pod) -> speakers.put(key.name(), pod));
      case SnapshotWriter.POOLS -> {
        metalLb = true;
        objects(
            json,
            new PoolReader(_ -> true),
            (key, pool) -> pools.put(key.name(), StoredPools.restore(pool)));
      }
      case SnapshotWriter.ADVERTISEMENTS -> {
        metalLb = true;
        objects(json, new AdvertisementReader(), (key, ad) -> advertisements.put(key.name(), ad));
      }
      default -> {}
    }
  }

  private static <T> void objects(
      JsonParser json, ObjectReader<T> reader, BiConsumer<ObjectName, T> taker) throws IOException {
    JsonStream.list(
        json,
        element -> {
          ApiObject<T> object = reader.read(element);
          T kept = object == null ? null : object.kept();
          if (object != null && kept != null) {
            taker.accept(object.name(), kept);
          }
          return null;
        });
  }

  Snapshot snapshot() {
    Snapshot.@Nullable MetalLb objects =
        metalLb ? new Snapshot.MetalLb(pools, advertisements) : null;
    return new Snapshot(services, endpoints, nodes, speakers, objects);
  }
}
