/** Decides which edits of pools, advertisements and BGP objects take effect. Pure. */
@NullMarked
package dev.starling.kube.accept.rules;

import org.jspecify.annotations.NullMarked;
