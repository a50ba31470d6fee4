/**
 * What the avoidance of dead Pods and the marks share: the hosts' addresses, the result of probing
 * a host, and a timer. Pure.
 */
@NullMarked
package dev.starling.kube.deadnode.hosts;

import org.jspecify.annotations.NullMarked;
