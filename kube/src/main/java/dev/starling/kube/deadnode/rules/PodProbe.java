package dev.starling.kube.deadnode.rules;

import dev.starling.election.ServiceIp;

/** Asks for a SYN to a Pod of a node. */
public record PodProbe(String node, ServiceIp pod, int port) {}
