/** The command {@code starling bundle}, and what the plugin shares with it. */
@Internal
@NullMarked
package dev.starling.speaker.cli.bundle;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
