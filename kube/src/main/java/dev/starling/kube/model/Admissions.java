package dev.starling.kube.model;

import java.util.List;
import java.util.SortedMap;

/**
 * A resolution for layer 2, with the intermediate results that BGP builds on.
 *
 * @param services the oldest first
 * @param nodes the asking node has no exclusion here
 */
public record Admissions(
    Resolution resolution,
    List<Admitted> services,
    List<Pools.Pool> pools,
    Endpoints endpoints,
    SortedMap<String, ServiceScope.KnownNode> nodes) {}
