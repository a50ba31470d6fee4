package dev.starling.cli.feature;

/** What an optional feature adds to the commands. An implementation has no state. */
public interface CommandFeature {}
