/** What the settings of a host mean for the core. Pure. */
@NullMarked
package dev.starling.speaker.plan;

import org.jspecify.annotations.NullMarked;
