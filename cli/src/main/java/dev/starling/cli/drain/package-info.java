/** The commands {@code drain} and {@code undrain}, and how they wait for the move. */
@NullMarked
package dev.starling.cli.drain;

import org.jspecify.annotations.NullMarked;
