/** The daemon's part of a service's {@code gateway}, through which its replies leave. */
@NullMarked
package dev.starling.speaker.feature.gateway;

import org.jspecify.annotations.NullMarked;
