/**
 * The optional feature {@code kubernetes.deadNodes}, which marks the Pods of a dead node as not
 * ready. {@code rules} decides, and this package has the thread and the API requests. The daemon
 * creates {@link dev.starling.kube.deadnode.marks.DeadNodes} and attaches it as a {@link
 * dev.starling.kube.watch.ClusterObserver}, so nothing else in this module names the feature.
 */
@NullMarked
package dev.starling.kube.deadnode.marks;

import org.jspecify.annotations.NullMarked;
