/** Decides which Pods of a dead node are marked as not ready (design-kubernetes.md). Pure. */
@Internal
@NullMarked
package dev.starling.speaker.kube.deadnode.rules;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
