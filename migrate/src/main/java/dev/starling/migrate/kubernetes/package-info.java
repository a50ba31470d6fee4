/** Converts another load balancer's setup to Helm values, and predicts their effect. */
@NullMarked
package dev.starling.migrate.kubernetes;

import org.jspecify.annotations.NullMarked;
