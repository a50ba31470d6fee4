/** Checks {@code routeCommand} against this machine. */
@NullMarked
package dev.starling.settings.host.provider;

import org.jspecify.annotations.NullMarked;
