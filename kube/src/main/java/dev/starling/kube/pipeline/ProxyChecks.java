package dev.starling.kube.pipeline;

import dev.starling.core.connections.requests.ConnectionRule;
import dev.starling.core.ownership.placement.ClusterDemotion;
import dev.starling.election.ServiceIp;
import dev.starling.kube.model.KubeNode;
import dev.starling.kube.model.Snapshot;
import dev.starling.kube.plan.DemotionPlanner;
import dev.starling.kube.plan.FlowWaits;
import dev.starling.kube.plan.Planned;
import dev.starling.kube.plan.ProxyWaits;
import dev.starling.kube.plan.ProxyWaits.Answer;
import dev.starling.membership.threads.GuardedExecutor;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Asks this node's service proxy, usually kube-proxy, whether it forwards to a new Pod, and has the
 * plan renewed when it does.
 *
 * <p>Suppose that the first Pod of a Service with {@code externalTrafficPolicy: Local} becomes
 * ready on n1. kube-proxy may write its rules a second later, and if n1 took the IP at once, it
 * would drop the clients' packets. So n1 is <i>demoted</i> meanwhile: it ranks after the other
 * candidates. {@link DemotionPlanner} and {@link ProxyWaits} decide that, but they are pure. This
 * class polls the Service's {@code healthCheckNodePort} for them every 50 ms, on a thread of its
 * own. No Kubernetes object changes when the proxy is ready or the wait runs out, so without this
 * class no new plan would end the demotion.
 *
 * <p>It does the same for the {@link FlowWaits} of an IP that several nodes serve. See {@code
 * ProxyChecksTest.theNodeRanksLastUntilItsProxyHasTheNewPod}.
 */
public final class ProxyChecks implements AutoCloseable {
  private static final long PAUSE_MILLIS = 50;
  private static final int TIMEOUT_MILLIS = 250;

  private final ProxyWaits waits = new ProxyWaits();
  private final String node;
  private final InetAddress address;
  private final Runnable replan;
  private final LongSupplier clock;
  private final GuardedExecutor thread;
  private final List<FlowWaits> flowWaits;
  private boolean asking;
  private boolean delaying;

  public ProxyChecks(
      String node,
      InetAddress address,
      Runnable replan,
      LongSupplier clock,
      Consumer<Throwable> fatalErrors) {
    this.node = node;
    flowWaits = PlanFeatures.newWaits(node);
    this.address = address;
    this.replan = replan;
    this.clock = clock;
    thread = new GuardedExecutor("kube-proxy-check", fatalErrors);
  }

  /** See {@link DemotionPlanner#plan}. */
  synchronized Map<ServiceIp, ClusterDemotion> demotions(
      Snapshot snapshot, Planned planned, Predicate<ServiceIp> leavesCordon) {
    var demotions =
        DemotionPlanner.plan(snapshot, planned, node, leavesCordon, waits, clock.getAsLong());
    if (!asking) {
      askLater();
    }
    return demotions;
  }

  /** See {@link FlowWaits#apply}. Call it after {@link #demotions}. */
  synchronized Map<ServiceIp, ConnectionRule> withholdFlows(
      Snapshot snapshot, Map<ServiceIp, ConnectionRule> rules, Predicate<ServiceIp> leavesCordon) {
    KubeNode own = snapshot.nodes().get(node);
    boolean cordoned = own != null && own.unschedulable();
    Map<ServiceIp, ConnectionRule> result = rules;
    for (FlowWaits each : flowWaits) {
      result =
          each.apply(result, ip -> cordoned && leavesCordon.test(ip), waits, clock.getAsLong());
    }
    OptionalLong nextNanos =
        flowWaits.stream().mapToLong(FlowWaits::remainingNanos).filter(it -> it > 0).min();
    if (!delaying && nextNanos.isPresent()) {
      delaying = true;
      thread.schedule(this::endDelay, TimeUnit.NANOSECONDS.toMillis(nextNanos.getAsLong()) + 1);
    }
    return result;
  }

  private void endDelay() {
    synchronized (this) {
      delaying = false;
    }
    replan.run();
  }

  private synchronized void askLater() {
    Set<Integer> ports = waits.ports();
    asking = !ports.isEmpty();
    if (asking) {
      thread.schedule(() -> askAll(ports), PAUSE_MILLIS);
    }
  }

  private void askAll(Set<Integer> ports) {
    boolean ended = false;
    for (int port : ports) {
      Answer answer = port == 0 ? Answer.NONE : ask(port);
      synchronized (this) {
        ended |= waits.answered(port, answer, clock.getAsLong());
        if (waits.ports().isEmpty()) {
          // Ports that time out must not prolong a round whose waits have all ended.
          break;
        }
      }
    }
    if (ended) {
      replan.run();
    }
    askLater();
  }

  /** kube-proxy has its own rules and its own listener for each address family. */
  private Answer ask(int port) {
    List<ServiceIp> addresses;
    synchronized (this) {
      addresses = waits.addresses(port);
    }
    return addresses.stream()
        .map(each -> ask(each.address(), port))
        .reduce(Answer::and)
        .orElseGet(() -> ask(address, port));
  }

  private static Answer ask(InetAddress address, int port) {
    try {
      var uri = new URI("http", null, address.getHostAddress(), port, "/healthz", null, null);
      var request = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      try {
        request.setConnectTimeout(TIMEOUT_MILLIS);
        request.setReadTimeout(TIMEOUT_MILLIS);
        request.setInstanceFollowRedirects(false);
        request.setRequestProperty("Connection", "close");
        return switch (request.getResponseCode()) {
          case HttpURLConnection.HTTP_OK -> Answer.READY;
          case HttpURLConnection.HTTP_UNAVAILABLE -> Answer.NOT_READY;
          default -> Answer.NONE;
        };
      } finally {
        request.disconnect();
      }
    } catch (IOException | URISyntaxException _) {
      return Answer.NONE;
    }
  }

  @Override
  public void close() {
    thread.close();
  }
}
