/** The way by which an optional feature enters the status, the overview and {@code why}. */
@NullMarked
package dev.starling.status.feature;

import org.jspecify.annotations.NullMarked;
