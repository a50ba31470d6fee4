package dev.starling.kube.deadnode.avoid;

import dev.starling.election.ServiceIp;

/**
 * Asks the daemon to send a TCP SYN to a Pod of another node. {@link NodePods} issues it, and
 * learns whether the Pod has accepted. That shows that the Pod serves and that the Pod network
 * reaches it, which an answer of its host does not.
 */
public record PodProbe(String node, ServiceIp pod, int port) {}
