/** What a node's FRRConfiguration should be, and what frr-k8s's objects say of it. Pure. */
@Internal
@NullMarked
package dev.starling.speaker.kube.frrk8s.rules;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
