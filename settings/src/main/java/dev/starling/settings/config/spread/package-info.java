/** The setting {@code spread}, which can give the nodes equal numbers of IPs. */
@NullMarked
package dev.starling.settings.config.spread;

import org.jspecify.annotations.NullMarked;
