package dev.starling.core.connections.balance;

import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The restart graces of the peers.
 *
 * @param revision grows whenever a grace begins or ends
 */
public record Graces(Predicate<String> covers, LongSupplier revision) {}
