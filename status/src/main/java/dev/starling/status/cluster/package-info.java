/** The whole cluster as one speaker sees it: nodes, IPs, failovers and a verdict. */
@NullMarked
package dev.starling.status.cluster;

import org.jspecify.annotations.NullMarked;
