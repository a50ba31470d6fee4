package dev.starling.core.step.bgpplan;

/**
 * An object or a peer that has no effect.
 *
 * @param what its kind and name
 * @param reason one camelCase word
 * @param detail names the field and says what is wrong with it; never has a password
 * @param fault false if it is only overridden by another source
 */
public record Rejection(String what, String reason, String detail, boolean fault) {}
