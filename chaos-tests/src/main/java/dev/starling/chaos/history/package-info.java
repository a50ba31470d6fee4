/**
 * {@code bin/soak}: runs histories of overlapping faults on real speakers, and reports what the
 * judge finds. Knows the speaker only as a process. A new fault needs Kind, LabFaults, Faults and
 * Excuses, and MixedFaults simulates it.
 */
@org.jspecify.annotations.NullMarked
package dev.starling.chaos.history;
