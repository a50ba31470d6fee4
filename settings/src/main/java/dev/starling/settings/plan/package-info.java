/** What the settings of a host mean for the core. Pure. */
@NullMarked
package dev.starling.settings.plan;

import org.jspecify.annotations.NullMarked;
