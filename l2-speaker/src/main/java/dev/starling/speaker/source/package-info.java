/** Turns the settings file or a Kubernetes cluster into plans, and posts them to the loop. */
@NullMarked
package dev.starling.speaker.source;

import org.jspecify.annotations.NullMarked;
