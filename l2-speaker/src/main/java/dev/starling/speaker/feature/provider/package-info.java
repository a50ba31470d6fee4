/** The daemon's part of the IPs that a hosting provider routes to their owner. */
@NullMarked
package dev.starling.speaker.feature.provider;

import org.jspecify.annotations.NullMarked;
