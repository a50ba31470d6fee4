/**
 * The optional feature {@code gateway} on Kubernetes: the router for the replies of each IP. Pure.
 */
@NullMarked
package dev.starling.kube.plan.gateway;

import org.jspecify.annotations.NullMarked;
