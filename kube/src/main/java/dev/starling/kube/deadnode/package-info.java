/** Marks the Pods of a dead node: the thread, the probes of hosts, and the API requests. */
@NullMarked
package dev.starling.kube.deadnode;

import org.jspecify.annotations.NullMarked;
