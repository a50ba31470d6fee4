/** The problem codes of a service's {@code gateway}, which the core itself does not need. */
@NullMarked
package dev.starling.core.step.problems.gateway;

import org.jspecify.annotations.NullMarked;
