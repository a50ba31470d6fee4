package dev.starling.kube.deadnode.avoid;

import dev.starling.election.ServiceIp;

/** Asks for a SYN to a Pod of a node. */
public record PodProbe(String node, ServiceIp pod, int port) {}
