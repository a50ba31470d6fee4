package dev.starling.cli.feature.marks;

import dev.starling.cli.feature.CommandFeature;

/**
 * Adds to the commands the setting {@code kubernetes.deadNodes}, which marks the Pods of a dead
 * node as not ready.
 */
public final class MarksInCommands implements CommandFeature {}
