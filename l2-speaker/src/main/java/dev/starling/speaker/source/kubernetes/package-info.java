/** The plan source for Kubernetes: the connection to the API server, and the planner. */
@NullMarked
package dev.starling.speaker.source.kubernetes;

import org.jspecify.annotations.NullMarked;
