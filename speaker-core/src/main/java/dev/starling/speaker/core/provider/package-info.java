/** IPs that a provider routes through its API (docs/explanation/design-hosts.md). */
@Internal
@NullMarked
package dev.starling.speaker.core.provider;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
