/** Converts another load balancer's setup to Helm values, and predicts their effect. */
@Internal
@NullMarked
package dev.starling.speaker.migrate;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
