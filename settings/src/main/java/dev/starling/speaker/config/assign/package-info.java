/** The settings for assigning IPs to Services on Kubernetes, and for generating the key. */
@Internal
@NullMarked
package dev.starling.speaker.config.assign;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
