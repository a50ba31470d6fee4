/** The daemon's part of a service's {@code routes}, which its owner keeps in the kernel. */
@NullMarked
package dev.starling.speaker.feature.serviceroute;

import org.jspecify.annotations.NullMarked;
