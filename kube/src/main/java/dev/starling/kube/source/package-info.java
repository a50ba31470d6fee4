/** Turns a cluster into a speaker's peers and plans: the connection, the review and the planner. */
@NullMarked
package dev.starling.kube.source;

import org.jspecify.annotations.NullMarked;
