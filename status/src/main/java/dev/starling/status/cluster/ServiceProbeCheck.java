package dev.starling.status.cluster;

import org.jspecify.annotations.Nullable;

/**
 * The body of {@code /api/probe-check}.
 *
 * @param ageMillis every member has finished service probes that began within this time; null if
 *     one has not
 */
public record ServiceProbeCheck(@Nullable Long ageMillis) {}
