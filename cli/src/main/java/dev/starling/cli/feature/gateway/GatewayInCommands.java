package dev.starling.cli.feature.gateway;

import dev.starling.cli.feature.CommandFeature;

/** Adds to the commands a service's {@code gateway}, through which its replies leave. */
public final class GatewayInCommands implements CommandFeature {}
