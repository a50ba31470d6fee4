package dev.starling.chaos.bgp.router;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One node's announcement of a prefix, as the router received it.
 *
 * @param asPath the AS numbers, separated by spaces
 * @param communities as {@code 65001:7}, and large ones as {@code 65001:1:2}
 */
public record BgpPath(
    String nextHop,
    String asPath,
    @Nullable Long med,
    @Nullable Long localPref,
    Set<String> communities) {}
