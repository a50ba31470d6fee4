/** The watches and requests of the backend frr-k8s. */
@Internal
@NullMarked
package dev.starling.speaker.kube.frrk8s;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
