/** Saves the watched objects in files, so that a speaker can start while the API server is down. */
@NullMarked
package dev.starling.kube.watch.cache;

import org.jspecify.annotations.NullMarked;
