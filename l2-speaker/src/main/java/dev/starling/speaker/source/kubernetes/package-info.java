/** Connects {@code kube.pipeline} to the daemon's links, kernel and status. */
@NullMarked
package dev.starling.speaker.source.kubernetes;

import org.jspecify.annotations.NullMarked;
