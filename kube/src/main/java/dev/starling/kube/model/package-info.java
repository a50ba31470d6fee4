/**
 * The records of the Kubernetes objects, and {@link dev.starling.kube.model.Resolver}, which
 * derives a verdict on each Service from them. The rules are MetalLB's, so that a cluster can
 * change speakers without moving an IP. Pure: the caller supplies the objects, and the core tracks
 * liveness and links.
 */
@NullMarked
package dev.starling.kube.model;

import org.jspecify.annotations.NullMarked;
