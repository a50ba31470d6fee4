/**
 * Gives IPs to Services of type {@code LoadBalancer}, in place of MetalLB's controller. The rules
 * are in the pure {@link dev.starling.ipam.Allocator}; this package runs it against the API server.
 *
 * <p>{@link dev.starling.kube.assign.Assigner} is the entry, and has the thread. {@code Watches}
 * turns the cluster's objects into the allocator's inputs, and suspends it while they are
 * incomplete or MetalLB's controller runs. {@code OpenCalls} and {@code RequestSender} perform its
 * requests.
 */
@NullMarked
package dev.starling.kube.assign;

import org.jspecify.annotations.NullMarked;
