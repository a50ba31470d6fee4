package dev.starling.kube.pipeline;

import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.model.bgp.BgpObjects;
import dev.starling.kube.watch.BgpSource;
import dev.starling.kube.watch.KindStatus;
import dev.starling.kube.watch.KubeStatus;
import dev.starling.kube.watch.cache.BgpCache;
import dev.starling.settings.config.KubernetesSection;
import dev.starling.settings.files.BackgroundWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the planner with the objects for BGP, such as peers, advertisements and passwords: from
 * the API server, and until that answers from a cache file. Without them the speaker would know its
 * IPs, but no router that the cluster names for them.
 *
 * <p>Suppose that n1's speaker restarts while the API server is away. Its watches deliver nothing,
 * so after a second this class delivers what the last speaker has stored, and n1 announces its
 * routes again. The cached objects never replace live ones. These watches are separate from those
 * of the Services, so the first snapshot waits for them in {@link #awaitFirst}.
 */
final class BgpFeed implements AutoCloseable {
  private static final long CACHE_PAUSE_MILLIS = 1_000;
  private static final long FIRST_WAIT_MILLIS = 1_000;

  private final String node;
  private final String namespace;
  private final Consumer<BgpObjects> listener;
  private final @Nullable BgpCache cache;
  private final BgpObjects cached;
  private final CountDownLatch delivered = new CountDownLatch(1);
  private volatile @Nullable BgpSource source;
  private @Nullable Set<ObjectName> secrets;

  BgpFeed(String node, KubernetesSection config, Consumer<BgpObjects> listener) {
    this.node = node;
    this.listener = listener;
    namespace = config.metallbNamespace();
    String file = config.cacheFile();
    cache = file == null ? null : new BgpCache(Path.of(file), CACHE_PAUSE_MILLIS);
    cached = cache == null ? BgpObjects.NONE : cache.load();
  }

  Optional<BackgroundWriter<?>> writer() {
    return Optional.ofNullable(cache).map(BgpCache::writer);
  }

  /** Starts the watches. */
  synchronized void connect(ApiConnection api) {
    var started = new BgpSource(api, KubeTimes.DEFAULTS, namespace, node, cached, this::accept);
    source = started;
    started.start();
    if (secrets != null) {
      started.needSecrets(secrets);
    }
  }

  private synchronized void accept(BgpObjects objects) {
    listener.accept(objects);
    delivered.countDown();
    if (cache != null) {
      cache.offer(objects);
    }
  }

  /**
   * Returns once the listener has objects, after a second at most. A first plan without them would
   * report the speaker ready, and open sessions, before its routes are known.
   */
  void awaitFirst() {
    try {
      if (!delivered.await(FIRST_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
        deliverCached();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void deliverCached() {
    if (delivered.getCount() > 0) {
      listener.accept(cached);
      delivered.countDown();
    }
  }

  synchronized void needSecrets(Set<ObjectName> names) {
    secrets = names;
    BgpSource running = source;
    if (running != null) {
      running.needSecrets(names);
    }
  }

  /** Returns {@code status} with the kinds for BGP. */
  KubeStatus addedTo(KubeStatus status) {
    BgpSource running = source;
    List<KindStatus> kinds = new ArrayList<>(status.kinds());
    kinds.addAll(running == null ? List.of() : running.status());
    return new KubeStatus(status.synced(), status.snapshots(), kinds, status.requests());
  }

  @Override
  public void close() {
    BgpSource running = source;
    if (running != null) {
      running.close();
    }
    if (cache != null) {
      cache.close();
    }
  }
}
