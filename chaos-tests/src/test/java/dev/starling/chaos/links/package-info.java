/** Links that fail while they keep their carrier, and hosts that disagree. */
@NullMarked
package dev.starling.chaos.links;

import org.jspecify.annotations.NullMarked;
