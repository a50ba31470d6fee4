/** Computes FRR's commands from the desired and the applied state. Pure. */
@Internal
@NullMarked
package dev.starling.frr.commands;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
