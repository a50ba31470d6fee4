package dev.starling.ipam.claims;

import dev.starling.election.ServiceIp;
import dev.starling.ipam.model.EventNotice;
import dev.starling.ipam.model.ServiceKey;
import dev.starling.ipam.model.Usage;
import java.util.List;

/**
 * A request to the API server, or a {@link Probe}. Reads must not come from a cache. Any request
 * may get {@link Reply.Failed}.
 */
public sealed interface Request {
  /** Answered by {@link Reply.Claims} with that one claim, or by {@link Reply.NotFound}. */
  record ReadClaim(ServiceIp ip) implements Request {}

  /** Answered by {@link Reply.Claims}. */
  record ListClaims() implements Request {}

  /** Answered by {@link Reply.Done}, or by {@link Reply.Conflict} if the claim exists. */
  record CreateClaim(ServiceIp ip, List<Claim.Holder> holders) implements Request {}

  /**
   * Replaces the holders, on condition of the claim's uid and version. It must never create the
   * claim. Answered by {@link Reply.Done}, {@link Reply.Conflict} or {@link Reply.NotFound}.
   */
  record UpdateClaim(Claim read, List<Claim.Holder> holders) implements Request {}

  /** Has the conditions and answers of {@link UpdateClaim}. */
  record DeleteClaim(Claim read) implements Request {}

  /**
   * Answered by {@link Reply.Found}, or by {@link Reply.NotFound} if the Service is gone or of
   * another type than LoadBalancer and without external IPs.
   */
  record ReadService(ServiceKey key) implements Request {}

  /**
   * Sets the IPs of the status and the annotations with them and the pool in one write, on
   * condition of the Service's uid and version. Without IPs it removes all. Answered by {@link
   * Reply.Found} with the new Service, {@link Reply.Conflict} or {@link Reply.NotFound}.
   *
   * @param origin the value of {@link Annotations#ORIGIN}; empty for none
   */
  record WriteStatus(
      Claim.Holder service, List<ServiceIp> ips, String pool, boolean fromSettings, String origin)
      implements Request {}

  /** Replaces the finalizers. Has the conditions and answers of {@link WriteStatus}. */
  record WriteFinalizers(Claim.Holder service, List<String> finalizers) implements Request {}

  /**
   * Sets {@link Annotations#FENCE} to the Service's version, which changes that version. Has the
   * conditions and answers of {@link WriteStatus}.
   */
  record Fence(Claim.Holder service) implements Request {}

  /** Reads all pools and the labels of a namespace. Answered by {@link Reply.PoolsRead}. */
  record ReadPools(String namespace) implements Request {}

  /** Writes an IPAddressPool's status. Answered by {@link Reply.Done} or {@link Reply.NotFound}. */
  record WriteUsage(String pool, Usage usage) implements Request {}

  /** Asks the segment who has these addresses. Answered by {@link Reply.Hosts}. */
  record Probe(List<ServiceIp> ips) implements Request {}

  /** Creates an Event. It is not repeated after a failure. */
  record Post(EventNotice notice) implements Request {}
}
