package dev.starling.core.absence.primary.probe;

import dev.starling.election.ServiceIp;

/**
 * The address at which the peers probe one network card of a host. Each host declares its cards
 * while it is a member.
 *
 * <p>If the primary n1 loses only the link of its heartbeats, it may still serve clients on
 * another. Without these addresses n2 would probe only the dead link, take n1 for dead, and be
 * promoted.
 *
 * @param witnessed whether the host relies on a witness there, usually the router, when the cluster
 *     splits into halves
 */
public record ProbedCard(ServiceIp ip, boolean witnessed) {
  /** The most cards that a host declares. */
  public static final int COUNT_MAX = 16;
}
