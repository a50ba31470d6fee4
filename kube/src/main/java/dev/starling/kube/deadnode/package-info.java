/** Performs the API requests that marking the Pods of a dead node needs. */
@NullMarked
package dev.starling.kube.deadnode;

import org.jspecify.annotations.NullMarked;
