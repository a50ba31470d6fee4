/** Runs the health checks, off the loop, and posts each service's health to the core. */
@NullMarked
package dev.starling.speaker.apps.health;

import org.jspecify.annotations.NullMarked;
