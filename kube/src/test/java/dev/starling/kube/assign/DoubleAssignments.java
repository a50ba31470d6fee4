package dev.starling.kube.assign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.Service;
import dev.starling.kube.assign.json.LoadBalancerReader;
import dev.starling.kube.client.KubeResource;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ObjectList;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.watch.ApiHealth;
import dev.starling.kube.watch.KindStatus;
import dev.starling.kube.watch.Reflector;
import dev.starling.kube.watch.store.ObjectSink;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Watches every version of every Service, and records each IP that two have at once. */
final class DoubleAssignments implements ObjectSink<Service>, AutoCloseable {
  private final Map<ObjectName, Service> services = new HashMap<>();
  private final Set<String> found = new TreeSet<>();
  private final Reflector<Service> reflector;
  private final AssignCluster cluster;

  DoubleAssignments(AssignCluster cluster) {
    this.cluster = cluster;
    reflector =
        new Reflector<>(
            KubeResource.all("services", AssignCluster.SERVICES, new LoadBalancerReader()),
            this,
            cluster.admin,
            new ApiHealth(() -> "the test waits"),
            AssignCluster.TIMES);
    reflector.start();
    await().until(() -> reflector.status().state() == KindStatus.State.WATCHING);
  }

  /** Returns the IPs, once the watch has brought all that happened before this call. */
  Set<String> ips() {
    cluster.createService("marker", "", 80, ",'loadBalancerClass':'example.com/none'");
    await().until(this::hasMarker);
    assertThat(reflector.status().lists()).as("lists, each of which skips versions").isOne();
    synchronized (this) {
      return Set.copyOf(found);
    }
  }

  private synchronized boolean hasMarker() {
    return services.containsKey(new ObjectName("shop", "marker"));
  }

  @Override
  public synchronized void changed(ApiObject<Service> object) {
    Service service = Objects.requireNonNull(object.kept());
    services.remove(object.name());
    for (ServiceIp ip : service.ips()) {
      if (services.values().stream().anyMatch(other -> other.ips().contains(ip))) {
        found.add(ip.text());
      }
    }
    services.put(object.name(), service);
  }

  @Override
  public synchronized void deleted(ApiObject<Service> object) {
    services.remove(object.name());
  }

  @Override
  public void replaced(List<ApiObject<Service>> objects, String version) {
    objects.forEach(this::changed);
  }

  @Override
  public @Nullable String doubt(ObjectList<Service> list) {
    return null;
  }

  @Override
  public void absent() {
    throw new IllegalStateException("every server has Services");
  }

  @Override
  public synchronized int count() {
    return services.size();
  }

  @Override
  public void close() {
    reflector.stop();
  }
}
