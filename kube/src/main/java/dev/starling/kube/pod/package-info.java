/** The speaker's own Pod: its manifest on a control-plane node, and the meaning of its SIGTERM. */
@NullMarked
package dev.starling.kube.pod;

import org.jspecify.annotations.NullMarked;
