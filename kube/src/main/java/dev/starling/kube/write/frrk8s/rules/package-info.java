/** What a node's FRRConfiguration should be, and what frr-k8s's objects say of it. Pure. */
@NullMarked
package dev.starling.kube.write.frrk8s.rules;

import org.jspecify.annotations.NullMarked;
