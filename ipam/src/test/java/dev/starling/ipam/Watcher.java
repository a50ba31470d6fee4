package dev.starling.ipam;

import dev.starling.ipam.claims.Reply;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.AssignablePools;
import dev.starling.ipam.model.NodeNetwork;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.model.ServiceKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** An allocator with its positions in the API server's logs. */
final class Watcher {
  final Allocator allocator;
  private final ApiServerModel server;
  private int servicesSeen;
  private int poolsSeen;

  /** The Services as the watch has shown them. */
  final Map<ServiceKey, Service> cache = new HashMap<>();

  Watcher(ApiServerModel server, AllocatorRole role, long now) {
    this(server, role, now, /* remembering= */ true);
  }

  Watcher(ApiServerModel server, AllocatorRole role, long now, boolean remembering) {
    this.server = server;
    allocator = new Allocator(List.of("", "second"), server.hasSegment, remembering);
    allocator.accept(new AllocatorInput.RoleChanged(role), now);
    allocator.accept(new AllocatorInput.NamespacesChanged(Map.of("default", new TreeMap<>())), now);
    allocator.accept(new AllocatorInput.NetworkChanged(NodeNetwork.UNKNOWN), now);
    poolsSeen = server.poolLog.size() - 1;
    watchPools(1, now);
    list(server.list(), now);
  }

  void list(List<Service> services, long now) {
    servicesSeen = server.serviceLog.size();
    cache.clear();
    services.forEach(service -> cache.put(service.key(), service));
    allocator.accept(new AllocatorInput.ServicesListed(services), now);
  }

  void watchServices(int events, long now) {
    for (int i = 0; i < events && servicesSeen < server.serviceLog.size(); i++) {
      AllocatorInput event = server.serviceLog.get(servicesSeen++);
      if (event instanceof AllocatorInput.ServiceChanged(Service service)) {
        cache.put(service.key(), service);
      } else if (event instanceof AllocatorInput.ServiceRemoved(ServiceKey key)) {
        cache.remove(key);
      }
      allocator.accept(event, now);
    }
  }

  void watchPools(int events, long now) {
    allocator.accept(new AllocatorInput.OthersChanged(server.others), now);
    allocator.accept(new AllocatorInput.ExternalIpsAllowed(server.externalIps), now);
    for (int i = 0; i < events && poolsSeen < server.poolLog.size(); i++) {
      allocator.accept(new AllocatorInput.PoolsChanged(server.poolLog.get(poolsSeen++)), now);
    }
  }

  AssignablePools cachedPools() {
    return server.poolLog.get(poolsSeen - 1);
  }

  /** Runs with prompt watches and replies until {@code end}, which it returns. */
  long runUntil(long begin, long end, Function<Request, Reply> serve) {
    long now = begin;
    for (int round = 0; round < 1_000_000; round++) {
      watchServices(Integer.MAX_VALUE, now);
      watchPools(Integer.MAX_VALUE, now);
      List<Call> calls = allocator.poll(now);
      for (Call call : calls) {
        allocator.accept(new AllocatorInput.Answered(call.id(), serve.apply(call.request())), now);
      }
      if (calls.isEmpty()) {
        long deadline = allocator.deadlineNanos();
        if (deadline == Long.MAX_VALUE || deadline - end > 0) {
          return end;
        }
        now = deadline - now > 0 ? deadline : now;
      }
    }
    throw new AssertionError("the allocator does not come to rest");
  }
}
