/** The notification protocol of systemd, {@code sd_notify(3)}. */
@NullMarked
package dev.starling.speaker.serve.systemd;

import org.jspecify.annotations.NullMarked;
