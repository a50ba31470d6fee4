package dev.starling.settings.config;

/**
 * A value of {@code announce} that an optional feature adds: something outside the cluster delivers
 * the IP's packets to its owner, and to no other node. Such a service elects an owner, combines
 * with no other value, has no service probes and inherits no {@code connections}.
 *
 * @param word the value in the file
 * @param planWord the {@code delivery} of the service in the plan, which the status shows
 * @param whyAlone the clause that says why no other value may stand beside it
 * @param whyUnprobed the clause that says why {@code probePorts} cannot apply
 * @param drainObstacle why the service keeps no connections
 */
public record ExternalDelivery(
    String word,
    String planWord,
    String whyAlone,
    String whyUnprobed,
    DrainObstacle drainObstacle) {}
