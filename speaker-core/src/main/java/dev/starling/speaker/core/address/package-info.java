/**
 * Decides which service IPs this node keeps on its loopback interface, and when
 * (docs/explanation/design-hosts.md). Pure.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.address;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
