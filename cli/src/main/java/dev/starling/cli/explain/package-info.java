/** The commands {@code why} and {@code simulate}, which explain the election. */
@NullMarked
package dev.starling.cli.explain;

import org.jspecify.annotations.NullMarked;
