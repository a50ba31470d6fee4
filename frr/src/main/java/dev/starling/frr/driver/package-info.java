/** Brings FRR's daemons to the desired state, and polls their state. */
@NullMarked
package dev.starling.frr.driver;

import org.jspecify.annotations.NullMarked;
