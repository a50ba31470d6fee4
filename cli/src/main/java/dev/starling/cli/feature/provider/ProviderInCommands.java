package dev.starling.cli.feature.provider;

import dev.starling.cli.feature.CommandFeature;

/** Adds to the commands the IPs that a hosting provider routes to their owner. */
public final class ProviderInCommands implements CommandFeature {}
