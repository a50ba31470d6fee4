/**
 * Tests of the current build against the baseline release, which {@code bin/lib/baseline} builds.
 */
@NullMarked
package dev.starling.chaos.upgrade;

import org.jspecify.annotations.NullMarked;
