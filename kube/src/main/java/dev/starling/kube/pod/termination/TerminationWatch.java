package dev.starling.kube.pod.termination;

import dev.starling.kube.client.ApiConnection;
import dev.starling.kube.client.ApiRequests;
import dev.starling.kube.client.KubeTimes;
import dev.starling.kube.client.json.JsonTree;
import dev.starling.kube.watch.ApiHealth;
import dev.starling.kube.write.rules.OwnerPod;
import org.jspecify.annotations.Nullable;

/**
 * Watches the speaker's Pod, Node and DaemonSet for as long as the speaker runs, and tells from
 * them at SIGTERM whether another speaker will follow on this node. If so the node keeps its IPs,
 * and otherwise it hands them over; see {@link Termination}.
 *
 * <p>Asking only at SIGTERM would be too late in two cases. If the API server is slow during a
 * rollout, the request times out, the restart counts as a stop, and the IPs move needlessly. And an
 * uninstall removes the speaker's rights together with its DaemonSet, so the request is refused.
 * The speaker would not learn that it is the last one, and would leave its nftables table on the
 * host.
 */
public final class TerminationWatch implements AutoCloseable {
  private final ApiConnection api;
  private final String namespace;
  private final ApiHealth health =
      new ApiHealth(() -> "at SIGTERM the speaker asks whether it is a restart");
  private final TerminationQuery query;
  private final NamedWatch pod;
  private final NamedWatch node;
  private @Nullable NamedWatch daemonSet;
  private String daemonSetName = "";
  private boolean closed;

  /** Watches nothing yet. {@code api} stays open when this is closed. */
  public TerminationWatch(ApiConnection api, String namespace, OwnerPod own, String nodeName) {
    this.api = api;
    this.namespace = namespace;
    query =
        new TerminationQuery(new ApiRequests(api, KubeTimes.DEFAULTS), namespace, own, nodeName);
    pod = new NamedWatch(api, health, TerminationQuery.pods(namespace), own.name(), this::follow);
    node = new NamedWatch(api, health, TerminationQuery.NODES, nodeName, _ -> {});
  }

  public void start() {
    pod.start();
    node.start();
  }

  /** Returns what a SIGTERM means now, within {@link TerminationQuery#LIMIT}. */
  public Termination decide() throws InterruptedException {
    return query.ask(this::watched, TerminationQuery.LIMIT);
  }

  /** Returns whether the DaemonSet, as last seen, starts no speaker with {@code NET_ADMIN}. */
  public boolean isLastWithNetAdmin() {
    Watched seen = watched();
    return NetAdmin.endsWith(seen.pod().object(), seen.daemonSet().object());
  }

  private synchronized Watched watched() {
    return new Watched(
        pod.seen(), node.seen(), daemonSet == null ? Watched.Seen.NEVER : daemonSet.seen());
  }

  /** Only the Pod names its DaemonSet, and another one may adopt it. */
  private synchronized void follow(JsonTree own) {
    String name = Termination.daemonSetOf(own).map(owner -> owner.text("name")).orElse("");
    if (closed || name.isEmpty() || name.equals(daemonSetName)) {
      return;
    }
    if (daemonSet != null) {
      daemonSet.stop();
    }
    daemonSetName = name;
    daemonSet = new NamedWatch(api, health, TerminationQuery.daemonSets(namespace), name, _ -> {});
    daemonSet.start();
  }

  @Override
  public synchronized void close() {
    closed = true;
    pod.stop();
    node.stop();
    if (daemonSet != null) {
      daemonSet.stop();
    }
  }
}
