/**
 * Writes to the API server: status objects and Events that name each Service's owner, and the key
 * in the Secret. A <i>status object</i> is MetalLB's {@code ServiceL2Status} or {@code
 * ServiceBGPStatus}, from which {@code kubectl} shows which node announces a Service.
 *
 * <p>No failover waits for these writes. The speaker leaves its latest state with {@link
 * dev.starling.kube.write.KubeWriter}, whose thread asks the pure package {@code rules} for one
 * write at a time, and performs it. {@code key} watches the Secret and fills an empty one. {@code
 * frrk8s} is a writer of its own, which hands this node's BGP routes to frr-k8s.
 */
@NullMarked
package dev.starling.kube.write;

import org.jspecify.annotations.NullMarked;
