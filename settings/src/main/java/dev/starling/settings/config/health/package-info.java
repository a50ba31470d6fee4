/** The settings of health checks and of the commands of a service. */
@NullMarked
package dev.starling.settings.config.health;

import org.jspecify.annotations.NullMarked;
