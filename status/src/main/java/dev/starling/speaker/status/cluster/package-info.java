/** The whole cluster as one speaker sees it: nodes, IPs, failovers and a verdict. */
@Internal
@NullMarked
package dev.starling.speaker.status.cluster;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
