/** The tables, the filters, the verdict and the watch of {@code starling status}. */
@Internal
@NullMarked
package dev.starling.speaker.cli.status;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
