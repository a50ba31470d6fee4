package dev.starling.core.absence.primary.probe;

import dev.starling.election.ServiceIp;

/**
 * The address at which the peers probe one network card of a host.
 *
 * @param witnessed whether the host relies on a witness there when it is in a tie
 */
public record ProbedCard(ServiceIp ip, boolean witnessed) {
  /** The most cards that a host declares. */
  public static final int COUNT_MAX = 16;
}
