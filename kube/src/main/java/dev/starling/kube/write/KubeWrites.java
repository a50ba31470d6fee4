package dev.starling.kube.write;

import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.ApiRequests;
import dev.starling.kube.client.KubeResource;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.watch.ApiHealth;
import dev.starling.kube.watch.KindStatus;
import dev.starling.kube.watch.Reflector;
import dev.starling.kube.write.rules.AnnouncingProtocol;
import dev.starling.kube.write.rules.Members;
import dev.starling.kube.write.rules.SeenStatus;
import dev.starling.kube.write.rules.StatusNames;
import dev.starling.kube.write.rules.WriteNote;
import dev.starling.kube.write.rules.WriterRules;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Connects a {@link KubeWriter} to the API server, and to the watches of what it writes: the status
 * objects, which name the node that announces each Service, and the key's Secret.
 *
 * <p>The writer sends only what differs from the API server's state, so it must see that state.
 * Without the watches it would wait forever for its first list, and would write no status object.
 * It would also miss an object that someone has deleted, those that a dead node has left behind,
 * and the age of the key.
 *
 * <p>On layer 2 there is one object for each Service, and every speaker watches all. With BGP there
 * is one for each Service and node, so a speaker watches only its own, and the leader also those of
 * the nodes outside its view ({@link #watchOrphans}). {@code KubeWritesIT} shows both against a
 * real API server.
 */
public final class KubeWrites implements AutoCloseable {
  private static final String NODE_LABEL = "metallb.io/node";
  private static final long WATCH_END_MILLIS = 50;

  private final KubeWriter writer;
  private final List<Reflector<?>> watches = new ArrayList<>();
  private final Function<String, Reflector<?>> orphanWatches;
  private final StatusSink orphanSink;
  private final boolean seeksOrphans;
  private @Nullable Reflector<?> orphanWatch;
  private String orphanSelector = "";
  private boolean closed;

  /**
   * Creates a writer that has not started. For BGP it watches only this node's objects and those
   * that {@link #watchOrphans} selects: one {@code ServiceBGPStatus} for each node and Service is
   * too many for every speaker to cache.
   *
   * @param api stays open when this is closed
   * @param tell receives the log messages, on the writer's thread
   */
  public KubeWrites(
      ApiConnection api,
      KubeTimes times,
      WriterRules rules,
      AnnouncingProtocol protocol,
      WriterPlace place,
      Consumer<WriteNote> tell) {
    WriteExchange exchange =
        new WriteExchange(
            rules.node(),
            place,
            protocol,
            new ApiRequests(api, times),
            InstantSource.system(),
            new RandomKey());
    writer = new KubeWriter(rules, exchange, tell);
    ApiHealth health = new ApiHealth(() -> "writes to it are delayed");
    String namespace = KubeResource.encode(place.namespace());
    seeksOrphans = rules.status() && protocol == AnnouncingProtocol.BGP;
    orphanSink = new StatusSink(writer);
    orphanWatches =
        selector ->
            new Reflector<>(
                statuses(protocol, namespace, selector), orphanSink, api, health, times);
    if (rules.status()) {
      String own = seeksOrphans ? NODE_LABEL + "=" + StatusNames.label(rules.node()) : "";
      watches.add(
          new Reflector<>(
              statuses(protocol, namespace, own), new StatusSink(writer), api, health, times));
    }
    if (rules.keyPeriod() != null) {
      watches.add(
          new Reflector<>(
              KubeResource.one(
                  "secrets",
                  "/api/v1/namespaces/" + namespace + "/secrets",
                  place.secret(),
                  new KeySecretReader()),
              new KeySecretSink(writer),
              api,
              health,
              times));
    }
  }

  private static KubeResource<SeenStatus> statuses(
      AnnouncingProtocol protocol, String namespace, String selector) {
    String path = "/apis/metallb.io/v1beta1/namespaces/" + namespace + "/" + protocol.resource();
    String query = selector.isEmpty() ? "" : "labelSelector=" + KubeResource.encode(selector);
    return new KubeResource<>(protocol.resource(), path, query, null, true, new StatusReader());
  }

  /**
   * Has the leader watch the {@code ServiceBGPStatus} objects of nodes outside its view. Each
   * change of the view costs a list, so call this every few seconds and not at each change.
   */
  public synchronized void watchOrphans(Members members) {
    String living =
        members.nodes().stream().map(StatusNames::label).collect(Collectors.joining(","));
    String selector =
        seeksOrphans && members.leader() ? NODE_LABEL + " notin (" + living + ")" : "";
    if (closed || selector.equals(orphanSelector)) {
      return;
    }
    orphanSelector = selector;
    closeOrphanWatch();
    if (selector.isEmpty()) {
      orphanSink.absent();
    } else {
      orphanWatch = orphanWatches.apply(selector);
      orphanWatch.start();
    }
  }

  private void closeOrphanWatch() {
    if (orphanWatch != null) {
      orphanWatch.close(WATCH_END_MILLIS);
    }
    orphanWatch = null;
  }

  /** Starts the writer and the watches. Call it once. */
  public void start() {
    writer.start();
    watches.forEach(Reflector::start);
  }

  public KubeWriter writer() {
    return writer;
  }

  /** Returns the status of each watch, except that of {@link #watchOrphans}. */
  public List<KindStatus> watches() {
    return watches.stream().map(Reflector::status).toList();
  }

  /** Tries to delete this speaker's status objects, and stops. Blocks for up to about a second. */
  @Override
  public void close() {
    writer.close();
    synchronized (this) {
      closed = true;
      closeOrphanWatch();
    }
    for (Reflector<?> watch : watches) {
      watch.close(WATCH_END_MILLIS);
    }
  }
}
