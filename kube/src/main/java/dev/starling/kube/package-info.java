/**
 * The client of the Kubernetes API server, which turns lists and watches into a {@link
 * dev.starling.kube.model.Snapshot}. Only this package and {@code client} use fabric8. {@code
 * kube.model} interprets the snapshots.
 */
@NullMarked
package dev.starling.kube;

import org.jspecify.annotations.NullMarked;
