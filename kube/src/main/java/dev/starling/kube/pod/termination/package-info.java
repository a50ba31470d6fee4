/** Decides whether the SIGTERM of a Pod is a restart or a stop. */
@NullMarked
package dev.starling.kube.pod.termination;

import org.jspecify.annotations.NullMarked;
