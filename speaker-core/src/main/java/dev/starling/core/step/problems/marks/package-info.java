/** The problem codes of the marks on a dead node's Pods, which the core itself does not need. */
@NullMarked
package dev.starling.core.step.problems.marks;

import org.jspecify.annotations.NullMarked;
