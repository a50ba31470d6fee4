package dev.starling.core.health.serviceprobe;

/** How often a node is probed. */
enum ServiceProbePace {
  /** Each SYN reaches a random Pod, so a verdict needs many. */
  KUBERNETES(ServiceProbeRound.Kind.COMPARE, 5_000, 4, 1_000, 1_000),
  /** A firewall may count the SYNs: {@code ufw limit} refuses a source's sixth within 30 s. */
  HOSTS(ServiceProbeRound.Kind.CONFIRM, 20_000, 2, 3_000, 40_000);

  final ServiceProbeRound.Kind comparison;
  final long restMillis;

  /**
   * A trial's rounds span three seconds, which outlasts a firewall's reload and a proxy's delay.
   */
  final int rounds;

  final long pauseMillis;

  /** After a failure, the pause doubles up to this. */
  final long pauseMillisMax;

  ServiceProbePace(
      ServiceProbeRound.Kind comparison,
      long restMillis,
      int rounds,
      long pauseMillis,
      long pauseMillisMax) {
    this.comparison = comparison;
    this.restMillis = restMillis;
    this.rounds = rounds;
    this.pauseMillis = pauseMillis;
    this.pauseMillisMax = pauseMillisMax;
  }
}
