/** What the settings and Kubernetes ask of BGP on this node, and the merge of peers. Pure. */
@NullMarked
package dev.starling.speaker.core.bgp.plan;

import org.jspecify.annotations.NullMarked;
