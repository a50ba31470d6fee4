/**
 * Lets a node keep its IPs while its speaker restarts. The node that would take an IP over answers
 * with the absent node's MAC address instead (docs/explanation/design-ownership.md). Pure.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.restart;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
