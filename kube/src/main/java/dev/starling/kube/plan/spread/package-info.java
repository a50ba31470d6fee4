/** The optional feature {@code spread: even} on Kubernetes. Pure. */
@NullMarked
package dev.starling.kube.plan.spread;

import org.jspecify.annotations.NullMarked;
