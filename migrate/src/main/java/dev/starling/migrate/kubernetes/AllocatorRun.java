package dev.starling.migrate.kubernetes;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.Allocator;
import dev.starling.ipam.AllocatorInput;
import dev.starling.ipam.AllocatorRole;
import dev.starling.ipam.AllocatorStatus;
import dev.starling.ipam.Call;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.claims.Reply;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.AssignablePools;
import dev.starling.ipam.model.EventNotice;
import dev.starling.ipam.model.NodeNetwork;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.model.ServiceKey;
import dev.starling.ipam.rules.Responsibility;
import dev.starling.kube.assign.json.Bodies;
import dev.starling.kube.assign.json.LoadBalancerReader;
import dev.starling.kube.client.json.JsonTree;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Runs the speakers' allocator against a copy of the Services, in simulated time. */
final class AllocatorRun {
  /** Longer than any grace before a Service is renumbered. */
  private static final long SPAN_NANOS = Duration.ofMinutes(10).toNanos();

  private static final long TICK_NANOS = Duration.ofSeconds(1).toNanos();

  private final Map<String, JsonTree> services = new TreeMap<>();
  private final Map<ServiceIp, Claim> claims = new TreeMap<>();
  private final Map<String, SortedMap<String, String>> namespaces = new HashMap<>();
  private final LoadBalancerReader reader = new LoadBalancerReader();
  private final Map<String, String> withdrawals = new HashMap<>();
  private final AssignablePools pools;

  AllocatorRun(Inventory cluster, AssignablePools pools) {
    this.pools = pools;
    cluster.services().forEach(service -> services.put(service.key(), service));
    cluster.reader().list("namespaces", "").forEach(it -> namespaces.put(it.name(), it.labels()));
  }

  /** Assigns as a leader does once the other load balancers are gone. */
  AllocatorStatus run(List<String> classes, Set<ServiceIp> nodeAddresses) {
    var allocator = new Allocator(classes, /* probing= */ false);
    List.of(
            new AllocatorInput.RoleChanged(AllocatorRole.LEADER),
            new AllocatorInput.PoolsChanged(pools),
            new AllocatorInput.NamespacesChanged(namespaces),
            new AllocatorInput.NetworkChanged(new NodeNetwork(nodeAddresses, Set.of())),
            new AllocatorInput.OthersChanged(Responsibility.alone(classes).others()),
            new AllocatorInput.ServicesListed(Trees.kept(services.values(), reader)))
        .forEach(input -> allocator.accept(input, 0));
    for (long now = 0; now < SPAN_NANOS; now += TICK_NANOS) {
      for (List<Call> calls = allocator.poll(now); !calls.isEmpty(); calls = allocator.poll(now)) {
        for (Call call : calls) {
          allocator.accept(new AllocatorInput.Answered(call.id(), answer(call.request())), now);
        }
      }
    }
    return allocator.status();
  }

  /** Returns the Services by key, as the allocator has left them. */
  Map<String, JsonTree> services() {
    return services;
  }

  /** Returns why each Service has lost IPs, by key. */
  Map<String, String> withdrawals() {
    return withdrawals;
  }

  /** There is one writer, so the condition of every write holds. */
  private Reply answer(Request request) {
    return switch (request) {
      case Request.ReadClaim(ServiceIp ip) ->
          claims.containsKey(ip) ? new Reply.Claims(List.of(claims.get(ip))) : new Reply.NotFound();
      case Request.ListClaims _ -> new Reply.Claims(List.copyOf(claims.values()));
      case Request.CreateClaim(ServiceIp ip, var holders) ->
          claims.containsKey(ip) ? new Reply.Conflict() : claim(ip, holders);
      case Request.UpdateClaim(Claim read, var holders) -> claim(read.ip(), holders);
      case Request.DeleteClaim(Claim read) ->
          claims.remove(read.ip()) == null ? new Reply.NotFound() : new Reply.Done();
      case Request.ReadService(ServiceKey key) -> found(key);
      case Request.WriteStatus write -> patch(write.service(), Bodies.status(write));
      case Request.WriteFinalizers(Claim.Holder service, var names) ->
          patch(service, Bodies.finalizers(service, names));
      case Request.Fence(Claim.Holder service) -> patch(service, Bodies.fence(service));
      case Request.ReadPools(String namespace) ->
          new Reply.PoolsRead(pools, namespaces.getOrDefault(namespace, new TreeMap<>()));
      case Request.Post(EventNotice notice) -> {
        if (notice.reason().equals("ClearAssignment")) {
          withdrawals.put(notice.namespace() + "/" + notice.name(), notice.message());
        }
        yield new Reply.Done();
      }
      case Request.WriteUsage _, Request.Probe _ -> new Reply.Done();
    };
  }

  private Reply claim(ServiceIp ip, List<Claim.Holder> holders) {
    claims.put(ip, new Claim(ip, ip.text(), 1, holders));
    return new Reply.Done();
  }

  private Reply patch(Claim.Holder service, String body) {
    JsonTree version =
        JsonTree.of(
            "metadata", JsonTree.of("resourceVersion", Long.toString(service.version() + 1)));
    services.computeIfPresent(
        service.key().toString(), (_, old) -> old.merge(Trees.parse(body)).merge(version));
    return found(service.key());
  }

  private Reply found(ServiceKey key) {
    List<Service> found =
        Trees.kept(List.of(services.getOrDefault(key.toString(), JsonTree.NONE)), reader);
    return found.isEmpty() ? new Reply.NotFound() : new Reply.Found(found.getFirst());
  }
}
