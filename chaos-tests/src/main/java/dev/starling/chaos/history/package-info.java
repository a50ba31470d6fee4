/**
 * {@code bin/soak --histories}: runs histories of overlapping faults on real speakers, and reports
 * what the judge finds. Knows the speaker only as a process.
 */
@org.jspecify.annotations.NullMarked
package dev.starling.chaos.history;
