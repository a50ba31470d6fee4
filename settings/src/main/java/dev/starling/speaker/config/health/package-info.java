/** The settings of health checks and of the commands of a service. */
@NullMarked
package dev.starling.speaker.config.health;

import org.jspecify.annotations.NullMarked;
