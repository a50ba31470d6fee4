/** The files of a speaker that holds the address of a Kubernetes API server. */
@Internal
@NullMarked
package dev.starling.speaker.manifest;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
