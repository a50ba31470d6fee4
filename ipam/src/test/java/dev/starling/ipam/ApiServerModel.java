package dev.starling.ipam;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.claims.Reply;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.Annotations;
import dev.starling.ipam.model.AssignablePools;
import dev.starling.ipam.model.EventNotice;
import dev.starling.ipam.model.Leftovers;
import dev.starling.ipam.model.Origin;
import dev.starling.ipam.model.Pool;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.model.ServiceKey;
import dev.starling.ipam.model.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The API server: conditional writes, consistent reads, and a log of changes for watches. */
final class ApiServerModel {
  final SortedMap<ServiceKey, Draft> services = new TreeMap<>();
  final SortedMap<ServiceIp, Claim> claims = new TreeMap<>();
  final List<AllocatorInput> serviceLog = new ArrayList<>();
  final List<AssignablePools> poolLog = new ArrayList<>(List.of(AssignablePools.NONE));
  final Map<String, Usage> usage = new TreeMap<>();
  final List<EventNotice> notices = new ArrayList<>();
  final List<Request> requests = new ArrayList<>();

  /** Whether the allocators probe, and the other hosts that they find. */
  boolean hasSegment;

  final Map<ServiceIp, String> hosts = new TreeMap<>();

  /** Sees each write of a status before it is applied. */
  BiConsumer<Service, List<ServiceIp>> onWrite = (_, _) -> {};

  Map<Origin, String> others = Map.of(Origin.KUBE_VIP, "", Origin.CILIUM, "");

  boolean externalIps;

  private long version;

  void create(Draft service) {
    service.uid = "uid" + ++version;
    service.created = version;
    services.put(service.key(), service);
    touch(service);
  }

  Service touch(Draft service) {
    service.version = ++version;
    Service built = service.build();
    serviceLog.add(new AllocatorInput.ServiceChanged(built));
    return built;
  }

  void delete(ServiceKey key) {
    services.remove(key);
    serviceLog.add(new AllocatorInput.ServiceRemoved(key));
  }

  void pools(Pool... pools) {
    poolLog.add(new AssignablePools(List.of(pools), false));
  }

  List<Service> list() {
    return services.values().stream().map(Draft::build).toList();
  }

  Reply serve(Request request) {
    requests.add(request);
    return switch (request) {
      case Request.ReadClaim(ServiceIp ip) ->
          claims.containsKey(ip) ? new Reply.Claims(List.of(claims.get(ip))) : new Reply.NotFound();
      case Request.ListClaims _ -> new Reply.Claims(List.copyOf(claims.values()));
      case Request.CreateClaim(ServiceIp ip, var holders) ->
          claims.putIfAbsent(ip, new Claim(ip, "uid" + ++version, version, holders)) == null
              ? new Reply.Done()
              : new Reply.Conflict();
      case Request.UpdateClaim(Claim read, var holders) ->
          ifUnchanged(
              read,
              () -> claims.put(read.ip(), new Claim(read.ip(), read.uid(), ++version, holders)));
      case Request.DeleteClaim(Claim read) -> ifUnchanged(read, () -> claims.remove(read.ip()));
      case Request.ReadService(ServiceKey key) ->
          services.containsKey(key)
              ? new Reply.Found(services.get(key).build())
              : new Reply.NotFound();
      case Request.WriteStatus write -> ifAt(write.service(), service -> apply(write, service));
      case Request.Fence(Claim.Holder holder) -> ifAt(holder, _ -> {});
      case Request.WriteFinalizers(Claim.Holder holder, var left) ->
          ifAt(holder, it -> it.leftovers = new Leftovers(it.leftovers.conditions(), left));
      case Request.ReadPools _ -> new Reply.PoolsRead(poolLog.getLast(), new TreeMap<>());
      case Request.WriteUsage(String pool, Usage counts) -> done(() -> usage.put(pool, counts));
      case Request.Probe(var ips) -> probe(ips);
      case Request.Post(EventNotice notice) -> done(() -> notices.add(notice));
    };
  }

  private Reply probe(List<ServiceIp> ips) {
    Map<ServiceIp, String> answers = new TreeMap<>(hosts);
    services.values().forEach(it -> it.ips.forEach(ip -> answers.putIfAbsent(ip, "a speaker")));
    answers.keySet().retainAll(ips);
    return new Reply.Hosts(answers);
  }

  private void apply(Request.WriteStatus write, Draft service) {
    onWrite.accept(service.build(), write.ips());
    service.ips = write.ips();
    service.annotations.compute(
        Annotations.ORIGIN, (_, _) -> write.origin().isEmpty() ? null : write.origin());
    service.annotations.remove(Annotations.PREFIX + Annotations.FROM_POOL);
    service.annotations.remove(Annotations.POOL_SOURCE);
    service.annotations.remove(Annotations.ASSIGNED);
    if (write.fromSettings() && !write.ips().isEmpty()) {
      service.annotations.put(Annotations.POOL_SOURCE, Annotations.SETTINGS);
    }
    if (!write.ips().isEmpty()) {
      service.annotated(Annotations.FROM_POOL, write.pool());
      service.noted(
          Annotations.ASSIGNED,
          String.join(",", write.ips().stream().map(ServiceIp::text).toList()));
    }
  }

  private Reply ifUnchanged(Claim read, Runnable change) {
    Claim now = claims.get(read.ip());
    if (now == null) {
      return new Reply.NotFound();
    }
    return now.version() == read.version() ? done(change) : new Reply.Conflict();
  }

  private Reply ifAt(Claim.Holder holder, Consumer<Draft> change) {
    Draft service = services.get(holder.key());
    if (service == null) {
      return new Reply.NotFound();
    }
    if (service.version != holder.version()) {
      return new Reply.Conflict();
    }
    change.accept(service);
    return new Reply.Found(touch(service));
  }

  private static Reply done(Runnable change) {
    change.run();
    return new Reply.Done();
  }
}
