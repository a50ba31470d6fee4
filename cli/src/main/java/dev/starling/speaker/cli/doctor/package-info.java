/** The command {@code starling doctor}. */
@Internal
@NullMarked
package dev.starling.speaker.cli.doctor;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
