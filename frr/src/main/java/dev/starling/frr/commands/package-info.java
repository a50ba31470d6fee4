/**
 * Computes FRR's commands from the desired and the applied state. Pure. After a change, run
 * FrrAdapterIT, which covers FRR 8.4 and 10.
 */
@Internal
@NullMarked
package dev.starling.frr.commands;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
