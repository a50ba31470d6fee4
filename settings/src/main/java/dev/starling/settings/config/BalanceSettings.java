package dev.starling.settings.config;

import dev.starling.core.connections.balance.buckets.Balance;

/**
 * The setting {@code balance} of a service that has it on.
 *
 * @param impliesAddress whether the service has {@code address: owner} only because of it
 * @param impliesDrain whether the service has its drain time only because of it
 */
public record BalanceSettings(Balance.Group group, boolean impliesAddress, boolean impliesDrain) {}
