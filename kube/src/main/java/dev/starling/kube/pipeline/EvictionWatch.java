package dev.starling.kube.pipeline;

import dev.starling.kube.model.KubeNode;
import dev.starling.kube.plan.Evictions;
import dev.starling.kube.watch.readers.CountedSlice;
import dev.starling.membership.threads.GuardedExecutor;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that {@code kubectl drain} evicts the Pods of this node, and then asks for a new plan, in
 * which the node's IPs leave.
 *
 * <p>A drain and a mere cordon look the same on the Node. An IP whose move breaks sessions stays
 * through a cordon, and leaves only when {@link Evictions} finds that the Pods are going. Suppose
 * that n1 is drained, and none of its Pods belongs to a load balancer. Only the EndpointSlices of
 * load balancers cause a new plan, so nothing would look at n1 again. It would keep the IP until it
 * is switched off, and the clients would see a failover. So while this node is cordoned, this class
 * reads the slices of all Services every 200 ms.
 *
 * <p>It ignores the slices of Pods in the host's network. {@code
 * ProxyChecksTest.anIpLeavesACordonedNodeAtOnceOnlyIfNoClientNotices} shows a cordon and a drain.
 */
public final class EvictionWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EvictionWatch.class);

  /** {@code kubectl drain} looks once a second whether the Pods have gone. */
  private static final long PAUSE_MILLIS = 200;

  private final String node;
  private final Supplier<List<CountedSlice>> slices;
  private final Runnable replan;
  private final GuardedExecutor thread;
  private final Evictions evictions;
  private Map<String, KubeNode> nodes = Map.of();
  private boolean scheduled;

  /** {@code slices} returns none before the API server has listed them. */
  public EvictionWatch(
      String node,
      Supplier<List<CountedSlice>> slices,
      Runnable replan,
      Consumer<Throwable> fatalErrors) {
    this.node = node;
    this.slices = slices;
    this.replan = replan;
    evictions = new Evictions(node);
    thread = new GuardedExecutor("kube-evictions", fatalErrors);
  }

  /** Takes the Nodes of a new plan. */
  synchronized void update(Map<String, KubeNode> latest) {
    nodes = latest;
    look();
  }

  /** Whether this node is being drained. */
  synchronized boolean isDrained() {
    return evictions.isDrained();
  }

  private void look() {
    KubeNode own = nodes.get(node);
    if (own == null || !own.unschedulable()) {
      evictions.uncordoned();
      return;
    }
    List<CountedSlice> all = evictions.isDrained() ? List.of() : slices.get();
    if (!all.isEmpty()) {
      evictions.cordoned(
          all.stream().filter(it -> !it.isOnHosts(nodes)).map(CountedSlice::endpoints).toList());
      if (evictions.isDrained()) {
        LOG.info("this Node is cordoned and its Pods are leaving, so it counts as drained");
        replan.run();
      }
    }
    if (!evictions.isDrained() && !scheduled) {
      scheduled = true;
      thread.schedule(this::lookAgain, PAUSE_MILLIS);
    }
  }

  private synchronized void lookAgain() {
    scheduled = false;
    look();
  }

  @Override
  public void close() {
    thread.close();
  }
}
