package dev.starling.ipam;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.claims.Claim;
import dev.starling.ipam.claims.Reply;
import dev.starling.ipam.claims.Request;
import dev.starling.ipam.model.Service;
import dev.starling.ipam.model.ServiceKey;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Each safeguard of the protocol, left out. A shortcut falsifies the traffic of every allocator, so
 * the allocator needs no switch for it.
 */
enum Shortcut {
  NONE(0),
  NO_CLAIM(33),
  NO_CLAIM_FOR_THE_SECOND_FAMILY(1053),
  RELEASE_WITHOUT_THE_VERSION_TEST(1021),
  REUSE_OF_THE_OWN_ENTRY_AT_ANOTHER_VERSION(0),
  OVERWRITE_OF_THE_OWN_ENTRY_WITHOUT_A_READ(0),
  HOLDERS_READ_FROM_THE_CACHE(0),
  SHARING_WITHOUT_A_CHECK_OF_THE_HOLDERS(35),
  UNCONDITIONAL_UPDATE_OF_THE_CLAIM(935),
  UNCONDITIONAL_DELETE_OF_THE_CLAIM(0),
  UNCONDITIONAL_WRITE_OF_THE_STATUS(6),
  INCOMPLETE_LIST(31),
  POOLS_READ_FROM_THE_CACHE(281);

  /**
   * A seed that shows the breach. If a change spoils it, the search goes on from there. It is 0 if
   * random histories seldom do, and {@link ShortcutTest} has a script.
   */
  final int seed;

  Shortcut(int seed) {
    this.seed = seed;
  }

  Reply serve(ApiServerModel server, Watcher from, Request request) {
    return switch (request) {
      case Request.CreateClaim(ServiceIp ip, var holders)
          when this == NO_CLAIM || isSecondFamily(server, ip, holders) ->
          new Reply.Done();
      case Request.UpdateClaim(Claim read, var holders)
          when this == UNCONDITIONAL_UPDATE_OF_THE_CLAIM ->
          server.serve(
              new Request.UpdateClaim(server.claims.getOrDefault(read.ip(), read), holders));
      case Request.DeleteClaim(Claim read) when this == UNCONDITIONAL_DELETE_OF_THE_CLAIM ->
          server.serve(new Request.DeleteClaim(server.claims.getOrDefault(read.ip(), read)));
      case Request.WriteStatus(
              Claim.Holder holder,
              var ips,
              String pool,
              boolean fromSettings,
              String origin)
          when this == UNCONDITIONAL_WRITE_OF_THE_STATUS ->
          server.serve(
              new Request.WriteStatus(current(server, holder), ips, pool, fromSettings, origin));
      case Request.ReadService(ServiceKey key) when readsFromCache(from, key) ->
          from.cache.containsKey(key) ? new Reply.Found(from.cache.get(key)) : new Reply.NotFound();
      case Request.ReadPools _ when this == POOLS_READ_FROM_THE_CACHE ->
          new Reply.PoolsRead(from.cachedPools(), new TreeMap<>());
      default -> falsified(server, request, server.serve(request));
    };
  }

  private boolean isSecondFamily(ApiServerModel server, ServiceIp ip, List<Claim.Holder> holders) {
    Draft service = server.services.get(holders.getLast().key());
    return this == NO_CLAIM_FOR_THE_SECOND_FAMILY
        && ip.isIpv6()
        && service != null
        && service.families.size() == 2;
  }

  /* An allocator reads a Service that it has cached without IPs when it meets its own entry. */
  private boolean readsFromCache(Watcher from, ServiceKey key) {
    Service cached = from.cache.get(key);
    return this == HOLDERS_READ_FROM_THE_CACHE
        || (this == OVERWRITE_OF_THE_OWN_ENTRY_WITHOUT_A_READ
            && cached != null
            && cached.ips().isEmpty());
  }

  private Reply falsified(ApiServerModel server, Request request, Reply reply) {
    if (!(request instanceof Request.ReadClaim && reply instanceof Reply.Claims(var claims))) {
      return reply;
    }
    Claim claim = claims.getFirst();
    Stream<Claim.Holder> holders = claim.holders().stream();
    List<Claim.Holder> seen =
        (switch (this) {
              case RELEASE_WITHOUT_THE_VERSION_TEST ->
                  holders.map(each -> new Claim.Holder(each.key(), each.uid(), -1));
              case REUSE_OF_THE_OWN_ENTRY_AT_ANOTHER_VERSION ->
                  holders.map(each -> current(server, each));
              case SHARING_WITHOUT_A_CHECK_OF_THE_HOLDERS ->
                  holders.filter(each -> !shares(server, each));
              default -> holders;
            })
            .toList();
    return new Reply.Claims(List.of(new Claim(claim.ip(), claim.uid(), claim.version(), seen)));
  }

  private static boolean shares(ApiServerModel server, Claim.Holder holder) {
    Draft service = server.services.get(holder.key());
    return service != null && !service.build().sharingKey().isEmpty();
  }

  private static Claim.Holder current(ApiServerModel server, Claim.Holder holder) {
    Draft service = server.services.get(holder.key());
    return service == null ? holder : Claim.Holder.of(service.build());
  }
}
