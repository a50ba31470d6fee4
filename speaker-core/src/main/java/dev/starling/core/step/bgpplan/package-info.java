/** What the settings and Kubernetes ask of BGP on this node, and the merge of peers. Pure. */
@NullMarked
package dev.starling.core.step.bgpplan;

import org.jspecify.annotations.NullMarked;
