/** What the overview, {@code simulate} and {@code why} say of {@code spread: even}. */
@NullMarked
package dev.starling.status.spread;

import org.jspecify.annotations.NullMarked;
