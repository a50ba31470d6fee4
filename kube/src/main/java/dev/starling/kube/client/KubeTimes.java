package dev.starling.kube.client;

/**
 * The timeouts and delays of the API client and the watches, in milliseconds. A speaker always uses
 * {@link #DEFAULTS}. They are a record so that tests can go through outages in fractions of a
 * second.
 *
 * @param connect the timeout for connecting, including the TLS handshake
 * @param answer the timeout for the response headers of a watch or a write. The server may queue a
 *     request for 15 s
 * @param list the timeout for one page of a list. The server's own limit is 60 s by default
 * @param silence the idle time after which a watch is restarted. The server sends a bookmark each
 *     minute unless the whole cluster is idle. Pings find a dead connection sooner
 * @param watchLength the shortest timeout that a watch requests; jitter may double it
 * @param retryFirst the delay before the first retry; it doubles with each failure
 * @param retryMax the longest retry delay, unless {@code Retry-After} is longer
 * @param retryAfterMax the cap on {@code Retry-After}
 * @param absent the interval between lists of a resource whose CRD is missing
 * @param doubt how long lists must stay implausible before one is accepted; also the minimum age of
 *     a watch that is ended for a relist
 * @param gather the minimum interval between snapshots
 */
public record KubeTimes(
    long connect,
    long answer,
    long list,
    long silence,
    long watchLength,
    long retryFirst,
    long retryMax,
    long retryAfterMax,
    long absent,
    long doubt,
    long gather) {
  /** For a real cluster. */
  public static final KubeTimes DEFAULTS =
      new KubeTimes(
          5_000, 30_000, 120_000, 75_000, 300_000, 100, 5_000, 60_000, 30_000, 60_000, 20);
}
