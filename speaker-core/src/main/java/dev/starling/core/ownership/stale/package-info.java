/** Makes a node that has missed a change of the plan yield to its peers (design-kubernetes.md). */
@NullMarked
package dev.starling.core.ownership.stale;

import org.jspecify.annotations.NullMarked;
