package dev.starling.core.health;

/**
 * An {@code onStateChange} to start now. The caller reports its end.
 *
 * @param repeated whether the command has failed for this change before
 */
public record StateReport<T>(ServiceCommands<T> service, StateChange change, boolean repeated) {}
