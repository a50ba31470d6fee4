/** Runs other programs, such as kubectl and journalctl. */
@Internal
@NullMarked
package dev.starling.speaker.cli.child;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
