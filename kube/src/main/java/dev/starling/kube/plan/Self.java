package dev.starling.kube.plan;

/**
 * The settings of this speaker that the {@link Planner} needs: to find its own Pod, to choose the
 * peers' addresses, and to decide whether a unique Service can be served.
 *
 * @param node its name
 * @param observers how many members watch each member at most
 * @param ipv6 the family that the speakers talk over
 */
public record Self(String node, int observers, boolean ipv6) {}
