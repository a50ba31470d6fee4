package dev.starling.core.absence.primary.edge;

import java.util.List;

/**
 * This host's part in a service that has a primary, as the status shows it. {@code ReplicaFindings}
 * writes it. The owner of an IP says nothing about the standbys; only from this can an operator see
 * whether one would be promoted if the primary failed.
 *
 * @param role {@code starting}, {@code standby}, {@code promoting}, {@code primary}, {@code
 *     demoting} or {@code undemoted}
 * @param term the number of the last promotion that this host knows; 0 before the first
 * @param holder the host of that promotion; empty before the first
 * @param unfit why this host would not be promoted, as a clause such as "its standby check fails";
 *     empty if it would be
 * @param answering the missing hosts that may be the primary, and that still answer probes
 */
public record PrimaryStatus(
    String service, String role, long term, String holder, String unfit, List<String> answering) {}
