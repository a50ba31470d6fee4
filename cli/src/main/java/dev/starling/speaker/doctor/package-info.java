/** The checks of {@code starling doctor}: pure functions from facts to findings. */
@Internal
@NullMarked
package dev.starling.speaker.doctor;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
