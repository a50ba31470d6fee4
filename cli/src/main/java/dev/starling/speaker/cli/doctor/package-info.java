/** The command {@code starling doctor}. */
@NullMarked
package dev.starling.speaker.cli.doctor;

import org.jspecify.annotations.NullMarked;
