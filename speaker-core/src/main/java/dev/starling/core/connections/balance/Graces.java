package dev.starling.core.connections.balance;

import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Tells balancing which peers are in a <i>restart grace</i>, the time for which the group waits for
 * a speaker that restarts. The host of such a peer goes on serving, so it keeps its part of the
 * flows. Without this knowledge each restart would move that part away and back. See {@code
 * BalanceSimTest.aRestartOfAnySpeakersMovesNoBucket}.
 *
 * @param covers tests whether the node of that name is in a grace
 * @param revision grows whenever a grace begins or ends
 */
public record Graces(Predicate<String> covers, LongSupplier revision) {}
