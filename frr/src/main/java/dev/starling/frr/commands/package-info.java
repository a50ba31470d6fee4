/**
 * Computes FRR's commands from the desired and the applied state. Pure. After a change, run
 * FrrAdapterIT, which covers FRR 8.4 and 10.
 */
@NullMarked
package dev.starling.frr.commands;

import org.jspecify.annotations.NullMarked;
