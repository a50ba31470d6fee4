package dev.starling.kube.watch;

import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.KubeResource;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.model.AddressPool;
import dev.starling.kube.model.KubeEndpoints;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.KubeService;
import dev.starling.kube.model.L2Advertisement;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.model.SpeakerPod;
import dev.starling.kube.watch.readers.AdvertisementReader;
import dev.starling.kube.watch.readers.CountedSlice;
import dev.starling.kube.watch.readers.NodeReader;
import dev.starling.kube.watch.readers.PodReader;
import dev.starling.kube.watch.readers.PoolReader;
import dev.starling.kube.watch.readers.ServiceReader;
import dev.starling.kube.watch.readers.SliceReader;
import dev.starling.kube.watch.store.HeapLimits;
import dev.starling.kube.watch.store.ObjectStore;
import dev.starling.kube.watch.store.RestBudget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Watches the six kinds that a plan is made from, and joins them into a {@link Snapshot}: Services,
 * EndpointSlices, Nodes, the speakers' Pods, IPAddressPools and L2Advertisements.
 *
 * <p>The first snapshot comes only when every kind has been listed. Suppose that n1 restarts, and
 * planned from the Services before their slices had arrived. Every Service would seem to have no
 * endpoints, and n1 would release its IPs. For the same reason, the last snapshot stays in force
 * while the API server is unavailable or its responses are invalid.
 *
 * <p>Another snapshot follows whenever the content changes. Rapid changes are coalesced, and the
 * publisher rests after each, so that a rollout does not keep a core of every node busy with
 * planning. Each kind has a fixed share of the heap. {@code KubeSourceIT} and {@code
 * KubeSnapshotsIT} show these rules.
 */
public final class KubeSource implements AutoCloseable {
  static final String METALLB = "/apis/metallb.io/v1beta1/namespaces/";
  private static final long CLOSE_MILLIS = 1_000;

  /** Skips the slices of headless Services, as kube-proxy does. No LoadBalancer is headless. */
  private static final String NOT_HEADLESS = "!service.kubernetes.io/headless";

  /**
   * The memory limit for Services. All kinds together get 36/64 of the heap. The young generation
   * may take 16/64 (see bin/starling), and the rest is for snapshots and plans.
   */
  public static final long SERVICES_BYTES = HeapLimits.of64(12);

  public static final long SLICES_BYTES = HeapLimits.of64(6);
  public static final long NODES_BYTES = HeapLimits.of64(9);

  /** The limit for each of Pods, IPAddressPools and L2Advertisements. */
  public static final long OTHERS_BYTES = HeapLimits.of64(3);

  /** How much planning may follow a quiet time without a rest; see {@link #allowBursts}. */
  private static final long BURST_MILLIS = 500;

  private final KubeTimes times;
  private final ApiConnection api;
  private final Consumer<Snapshot> listener;
  private final Consumer<Throwable> broken;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final ObjectStore<KubeService> services = store("services", SERVICES_BYTES);
  private final ObjectStore<CountedSlice> slices =
      new ObjectStore<>("endpointslices", SLICES_BYTES, this::lackingService, lock, changed);
  private final ObjectStore<KubeNode> nodes = store("nodes", NODES_BYTES);
  private final ObjectStore<SpeakerPod> pods = store("pods", OTHERS_BYTES);
  private final ObjectStore<AddressPool> pools = store("ipaddresspools", OTHERS_BYTES);
  private final ObjectStore<L2Advertisement> advertisements =
      store("l2advertisements", OTHERS_BYTES);
  private final List<ObjectStore<?>> stores =
      List.of(services, slices, nodes, pods, pools, advertisements);
  private final List<Reflector<?>> reflectors;
  private final Reflector<CountedSlice> sliceReflector;
  private final Thread publisher;
  private RestBudget rest = new RestBudget(0);
  private volatile boolean closed;
  private volatile Runnable statusListener = () -> {};

  /** Guarded by the lock. */
  private boolean statusChanged;

  /** The status of the kinds at the time of the snapshot that the listener has. */
  private volatile List<KindStatus> deliveredKinds = List.of();

  /** {@code snapshot} is null if only the status has changed. */
  private record Update(
      @Nullable Snapshot snapshot, List<KindStatus> kinds, boolean statusChanged) {}

  private final AtomicLong snapshots = new AtomicLong();

  /**
   * Creates a source that has not started.
   *
   * @param api stays open when this is closed
   * @param listener called on one thread, and throttled to about a tenth of that thread's time
   * @param broken receives the exceptions of {@code listener}
   */
  public KubeSource(
      ApiConnection api,
      KubeSettings settings,
      Consumer<Snapshot> listener,
      Consumer<Throwable> broken) {
    this.api = api;
    this.listener = listener;
    this.broken = broken;
    times = settings.times();
    services.onArrival(slices::userArrived);
    ApiHealth health = new ApiHealth(this::meanwhile);
    String path = "/apis/discovery.k8s.io/v1/endpointslices";
    sliceReflector =
        reflector(
            KubeResource.labelled("endpointslices", path, NOT_HEADLESS, SliceReader.counting()),
            slices,
            health);
    reflectors = reflectors(settings, health);
    publisher = Thread.ofVirtual().name("kube-snapshots").unstarted(this::publish);
  }

  private List<Reflector<?>> reflectors(KubeSettings settings, ApiHealth health) {
    Predicate<String> kept = name -> settings.annotations().contains(name);
    String metallb = METALLB + KubeResource.encode(settings.metallbNamespace());
    String namespace = "/api/v1/namespaces/" + KubeResource.encode(settings.namespace());
    return List.of(
        reflector(
            KubeResource.all("services", "/api/v1/services", new ServiceReader(kept)),
            services,
            health),
        sliceReflector,
        reflector(KubeResource.all("nodes", "/api/v1/nodes", new NodeReader(kept)), nodes, health),
        reflector(
            KubeResource.labelled(
                "pods", namespace + "/pods", settings.podSelector(), new PodReader()),
            pods,
            health),
        reflector(
            KubeResource.optional(
                "ipaddresspools", metallb + "/ipaddresspools", PoolReader.withDefinition(kept)),
            pools,
            health),
        reflector(
            KubeResource.optional(
                "l2advertisements", metallb + "/l2advertisements", new AdvertisementReader()),
            advertisements,
            health));
  }

  private <T> ObjectStore<T> store(String kind, long bytesMax) {
    return new ObjectStore<>(kind, bytesMax, _ -> null, lock, changed);
  }

  /** Returns the slice's Service unless it is a cached LoadBalancer. No selector can test that. */
  private @Nullable ObjectName lackingService(CountedSlice slice) {
    ObjectName service = slice.endpoints().service();
    return services.has(service) ? null : service;
  }

  private <T> Reflector<T> reflector(
      KubeResource<T> resource, ObjectStore<T> store, ApiHealth health) {
    var reflector = new Reflector<>(resource, store, api, health, times);
    reflector.onStatusChange(this::noteStatusChange);
    return reflector;
  }

  private void noteStatusChange() {
    lock.lock();
    try {
      statusChanged = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    statusListener.run();
  }

  private String meanwhile() {
    return isSynced() ? "services and nodes stay as last known" : "waiting for it";
  }

  /**
   * Lets a few snapshots follow one another without a rest. A new Service changes twice or more
   * before it can be announced, and would otherwise wait after each. Call it before {@link #start}.
   */
  public void allowBursts() {
    rest = new RestBudget(BURST_MILLIS);
  }

  /**
   * Sets what runs when a kind of {@link #kindsOfSnapshot} changes its state, its error, or whether
   * objects are left out. It runs on any thread, and must not block.
   */
  public void onStatusChange(Runnable listener) {
    statusListener = listener;
  }

  /**
   * Returns each kind as it is now, and as it was for the last snapshot that was delivered. A fault
   * thus shows at once, and stays until the listener has the objects that the fault was hiding.
   */
  public List<KindStatus> kindsOfSnapshot() {
    return Stream.concat(kinds().stream(), deliveredKinds.stream()).toList();
  }

  private List<KindStatus> kinds() {
    return reflectors.stream().map(Reflector::status).toList();
  }

  public void start() {
    publisher.start();
    reflectors.stream().filter(each -> !each.equals(sliceReflector)).forEach(Reflector::start);
  }

  /** Returns the last known slices of all Services that have a cluster IP. */
  public List<CountedSlice> slices() {
    lock.lock();
    try {
      List<CountedSlice> all = new ArrayList<>();
      slices.forEach((_, slice) -> all.add(slice));
      return all;
    } finally {
      lock.unlock();
    }
  }

  public KubeStatus status() {
    return new KubeStatus(isSynced(), snapshots.get(), kinds(), api.requests());
  }

  private boolean isSynced() {
    lock.lock();
    try {
      return stores.stream().allMatch(ObjectStore::isListed);
    } finally {
      lock.unlock();
    }
  }

  private void publish() {
    Snapshot last = null;
    try {
      awaitServices();
      sliceReflector.start();
      long endNanos = System.nanoTime();
      while (!closed) {
        Update update = next();
        Snapshot next = update.snapshot;
        long beginNanos = System.nanoTime();
        if (next != null && !next.equals(last)) {
          last = next;
          snapshots.incrementAndGet();
          hand(next);
        }
        deliveredKinds = update.kinds;
        if (update.statusChanged) {
          statusListener.run();
        }
        if (next == null) {
          continue;
        }
        long idleNanos = beginNanos - endNanos;
        endNanos = System.nanoTime();
        TimeUnit.MILLISECONDS.sleep(
            Math.max(times.gather(), rest.restMillis(idleNanos, endNanos - beginNanos)));
      }
    } catch (InterruptedException _) {
      closed = true;
    }
  }

  private void hand(Snapshot snapshot) {
    try {
      listener.accept(snapshot);
    } catch (RuntimeException | Error e) {
      broken.accept(e);
    }
  }

  /** Waits for the Services, which decide which slices to keep when memory is short. */
  private void awaitServices() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (!services.isListed()) {
        changed.await();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Waits for a change. */
  private Update next() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      boolean due = pollChanges();
      while (!due && !statusChanged) {
        changed.await();
        due = pollChanges();
      }
      var update = new Update(due ? snapshot() : null, kinds(), statusChanged);
      statusChanged = false;
      return update;
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether a store has changed since the last call, once all kinds are listed. */
  private boolean pollChanges() {
    if (!stores.stream().allMatch(ObjectStore::isListed)) {
      return false;
    }
    boolean due = false;
    for (ObjectStore<?> store : stores) {
      due |= store.pollFresh();
    }
    return due;
  }

  private Snapshot snapshot() {
    SortedMap<ObjectName, KubeService> allServices = new TreeMap<>();
    services.forEach((name, service) -> allServices.put(name, service));
    SortedMap<String, KubeNode> allNodes = named(nodes);
    List<KubeEndpoints> endpoints = new ArrayList<>();
    Map<ObjectName, List<CountedSlice>> counted = new HashMap<>();
    slices.forEach(
        (_, slice) -> {
          KubeService service = allServices.get(slice.endpoints().service());
          if (service != null) {
            endpoints.add(slice.endpoints());
            if (slice.isOnHosts(allNodes)) {
              allServices.put(
                  service.name(), service.withPods(service.pods().withEndpointsOnHosts()));
            }
            if (CountedSlice.needsCounts(service)) {
              counted.computeIfAbsent(service.name(), _ -> new ArrayList<>()).add(slice);
            }
          }
        });
    counted.forEach(
        (name, own) ->
            allServices.computeIfPresent(name, (_, it) -> CountedSlice.withCounts(it, own)));
    return new Snapshot(allServices, endpoints, allNodes, named(pods), metalLb());
  }

  /** Returns null without an IPAddressPool, so that CRDs alone do not disable configured pools. */
  private Snapshot.@Nullable MetalLb metalLb() {
    boolean none = pools.isAbsent() || advertisements.isAbsent() || pools.isEmpty();
    return none ? null : new Snapshot.MetalLb(named(pools), named(advertisements));
  }

  private static <T> SortedMap<String, T> named(ObjectStore<T> store) {
    SortedMap<String, T> byName = new TreeMap<>();
    store.forEach((name, object) -> byName.put(name.name(), object));
    return byName;
  }

  /** Stops publishing, and closes the watches. May block for a few seconds. */
  @Override
  public void close() {
    closed = true;
    publisher.interrupt();
    try {
      publisher.join(CLOSE_MILLIS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    reflectors.forEach(reflector -> reflector.close(CLOSE_MILLIS));
  }
}
