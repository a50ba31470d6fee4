/**
 * Keeps a copy of the cluster's objects up to date by list and watch, and publishes it as a {@link
 * dev.starling.kube.model.Snapshot}. A {@link dev.starling.kube.watch.Reflector} follows one kind,
 * and {@link dev.starling.kube.watch.KubeSource} joins the kinds.
 */
@NullMarked
package dev.starling.kube.watch;

import org.jspecify.annotations.NullMarked;
