/**
 * The members of the view and their state: exchange, quorum, settling, isolation and drain. Pure.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.cluster;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
