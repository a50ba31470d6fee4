/**
 * Checks that each service link reaches its segment and that the host can reply there, and demotes
 * this node for the IPs of a link that fails (docs/explanation/design-ownership.md). Pure.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.linkcheck;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
