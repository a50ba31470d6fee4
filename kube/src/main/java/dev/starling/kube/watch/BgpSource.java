package dev.starling.kube.watch;

import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.KubeResource;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.bgp.BgpKind;
import dev.starling.kube.model.bgp.BgpObject;
import dev.starling.kube.model.bgp.BgpObjects;
import dev.starling.kube.watch.readers.BgpObjectReader;
import dev.starling.kube.watch.store.HeapLimits;
import dev.starling.kube.watch.store.ObjectStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches MetalLB's BGP objects and the password Secrets that this node needs, and publishes them
 * as {@link BgpObjects} for the BGP planner. Without it, BGPPeers and BGPAdvertisements would have
 * no effect.
 *
 * <p>Unlike in {@link KubeSource}, each watch stands alone. Suppose that the speakers may not read
 * BFDProfiles, or the cluster lacks that CRD. Waiting for all kinds would keep every session down.
 * So a watch without an answer holds no other back, and its objects from the cache file stay in
 * force.
 *
 * <p>A Secret is watched by name, and only while a peer of this node needs it, so the speakers need
 * no right to list a namespace's Secrets. {@code BgpSourceIT} shows each rule.
 */
public final class BgpSource implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BgpSource.class);
  private static final long CLOSE_MILLIS = 1_000;
  private static final long KIND_BYTES = HeapLimits.of64(2);
  private static final long SECRET_BYTES = 16 << 10;

  private final ApiConnection api;
  private final KubeTimes times;
  private final String node;
  private final BgpObjects cached;
  private final Consumer<BgpObjects> listener;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Map<String, Watch> kinds = new LinkedHashMap<>();
  private final Map<String, Watch> secrets = new HashMap<>();
  private final Set<String> absent = new HashSet<>();
  private final Thread publisher = Thread.ofVirtual().name("kube-bgp").unstarted(this::publish);
  private @Nullable Set<String> neededSecrets;
  private boolean closed;

  private record Watch(ObjectStore<BgpObject> store, Reflector<BgpObject> reflector) {}

  /**
   * Creates a source that has not started.
   *
   * @param namespace MetalLB's namespace
   * @param cached the objects to use for each watch until its first list
   * @param listener called on one thread, first when every kind has been listed, failed or timed
   *     out
   */
  public BgpSource(
      ApiConnection api,
      KubeTimes times,
      String namespace,
      String node,
      BgpObjects cached,
      Consumer<BgpObjects> listener) {
    this.api = api;
    this.times = times;
    this.node = node;
    this.cached = cached;
    this.listener = listener;
    var health = new ApiHealth(() -> "BGP peers and routes stay as last known");
    for (BgpKind kind : BgpKind.values()) {
      String path =
          "/apis/metallb.io/%s/namespaces/%s/%s"
              .formatted(kind.version(), KubeResource.encode(namespace), kind.resource());
      var resource = KubeResource.optional(kind.resource(), path, new BgpObjectReader());
      kinds.put(kind.resource(), watch(resource, KIND_BYTES, health));
    }
  }

  private Watch watch(KubeResource<BgpObject> resource, long bytesMax, ApiHealth health) {
    var store = new ObjectStore<BgpObject>(resource.name(), bytesMax, _ -> null, lock, changed);
    var reflector = new Reflector<>(resource, store, api, health, times);
    reflector.onStatusChange(this::signal);
    return new Watch(store, reflector);
  }

  private void signal() {
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  public void start() {
    kinds.values().forEach(watch -> watch.reflector.start());
    publisher.start();
  }

  /** Watches these Secrets from now on, and no others. */
  public void needSecrets(Set<ObjectName> names) {
    List<Watch> ended = new ArrayList<>();
    lock.lock();
    try {
      Set<String> keys = names.stream().map(ObjectName::secretKey).collect(Collectors.toSet());
      if (closed || keys.equals(neededSecrets)) {
        return;
      }
      neededSecrets = keys;
      names.forEach(name -> secrets.computeIfAbsent(name.secretKey(), key -> open(key, name)));
      for (String key : List.copyOf(secrets.keySet())) {
        if (!keys.contains(key)) {
          ended.add(secrets.remove(key));
        }
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    end(ended);
  }

  private Watch open(String key, ObjectName secret) {
    String path = "/api/v1/namespaces/" + KubeResource.encode(secret.namespace()) + "/secrets";
    var resource = KubeResource.one(key, path, secret.name(), BgpObjectReader.ofSecrets(node));
    // A shared ApiHealth would wait for ever for a watch that was closed during an outage.
    Watch watch =
        watch(
            resource,
            SECRET_BYTES,
            new ApiHealth(
                () -> "a peer keeps its password if it has one, and otherwise does not start"));
    watch.reflector.start();
    return watch;
  }

  /** Returns the watch status of each of MetalLB's BGP kinds. */
  public List<KindStatus> status() {
    return kinds.values().stream().map(watch -> watch.reflector.status()).toList();
  }

  private void publish() {
    try {
      BgpObjects last = null;
      while (true) {
        last = next(last);
        listener.accept(last);
        TimeUnit.MILLISECONDS.sleep(times.gather());
      }
    } catch (InterruptedException _) {
      LOG.debug("closed");
    }
  }

  private BgpObjects next(@Nullable BgpObjects last) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(times.connect());
    lock.lockInterruptibly();
    try {
      while (true) {
        logAbsence();
        BgpObjects now = objects();
        boolean due =
            last != null
                || kinds.values().stream().allMatch(BgpSource::isDecided)
                || System.nanoTime() - deadline > 0;
        if (due && !now.equals(last)) {
          return now;
        }
        if (due) {
          changed.await();
        } else {
          var _ = changed.awaitNanos(deadline - System.nanoTime());
        }
      }
    } finally {
      lock.unlock();
    }
  }

  private static boolean isDecided(Watch watch) {
    return watch.store.isListed() || watch.reflector.status().lastError() != null;
  }

  private Map<String, Watch> watches() {
    Map<String, Watch> all = new HashMap<>(kinds);
    all.putAll(secrets);
    return all;
  }

  private BgpObjects objects() {
    SortedMap<String, List<BgpObject>> known = new TreeMap<>(cached.known());
    SortedMap<String, String> errors = new TreeMap<>();
    Map<String, Watch> all = watches();
    if (neededSecrets != null) {
      known.keySet().retainAll(all.keySet());
    }
    all.forEach(
        (key, watch) -> {
          String error = watch.reflector.status().lastError();
          if (watch.store.isListed()) {
            List<BgpObject> objects = new ArrayList<>();
            watch.store.forEach((_, object) -> objects.add(object));
            known.put(key, List.copyOf(objects));
          } else if (error != null && !known.containsKey(key)) {
            errors.put(key, error);
          }
        });
    return new BgpObjects(known, errors);
  }

  private void logAbsence() {
    kinds.forEach(
        (kind, watch) -> {
          if (!watch.store.isAbsent()) {
            absent.remove(kind);
          } else if (absent.add(kind)) {
            LOG.info("the cluster has no CRD {}.metallb.io; BGP runs without such objects", kind);
          }
        });
  }

  private void end(Collection<Watch> watches) {
    for (Watch watch : watches) {
      watch.reflector.close(CLOSE_MILLIS);
    }
  }

  @Override
  public void close() {
    publisher.interrupt();
    Collection<Watch> all;
    lock.lock();
    try {
      closed = true;
      all = watches().values();
    } finally {
      lock.unlock();
    }
    end(all);
  }
}
