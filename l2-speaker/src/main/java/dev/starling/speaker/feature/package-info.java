/**
 * The way in for optional features. Each feature has a package below this one, and one line in
 * {@code app.SpeakerFeatures}.
 */
@NullMarked
package dev.starling.speaker.feature;

import org.jspecify.annotations.NullMarked;
