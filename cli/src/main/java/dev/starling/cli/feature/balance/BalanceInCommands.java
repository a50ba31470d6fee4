package dev.starling.cli.feature.balance;

import dev.starling.cli.feature.CommandFeature;

/**
 * Adds to the commands the setting {@code balance}, which divides the flows of an IP among several
 * nodes.
 */
public final class BalanceInCommands implements CommandFeature {}
