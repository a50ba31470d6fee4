package dev.starling.kube.write.rules;

/**
 * A claim of a service IP by a host that is not its owner, with the link on which it was seen and
 * the host's MAC address. The speaker reports it, and {@link ServiceEvents} turns it into a Warning
 * on the Service, from which an operator can find the host.
 */
public record Conflict(String ip, String link, String mac) {}
