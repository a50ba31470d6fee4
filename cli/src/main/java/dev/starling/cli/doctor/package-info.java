/** The command {@code starling doctor}. */
@NullMarked
package dev.starling.cli.doctor;

import org.jspecify.annotations.NullMarked;
