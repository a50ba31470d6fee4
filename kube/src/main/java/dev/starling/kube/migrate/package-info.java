/** Converts another load balancer's setup to Helm values, and predicts their effect. */
@NullMarked
package dev.starling.kube.migrate;

import org.jspecify.annotations.NullMarked;
