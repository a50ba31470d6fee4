/**
 * The way in for optional features. Each feature has a package below this one, and one line in
 * {@code CommandFeatures}.
 */
@NullMarked
package dev.starling.cli.feature;

import org.jspecify.annotations.NullMarked;
