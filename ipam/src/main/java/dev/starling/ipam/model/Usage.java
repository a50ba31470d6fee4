package dev.starling.ipam.model;

/** The status of a pool, with MetalLB's fields. A shared IP counts once. */
public record Usage(long assignedIpv4, long assignedIpv6, long availableIpv4, long availableIpv6) {}
