/** The notification protocol of systemd, {@code sd_notify(3)}. */
@Internal
@NullMarked
package dev.starling.speaker.serve.systemd;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
