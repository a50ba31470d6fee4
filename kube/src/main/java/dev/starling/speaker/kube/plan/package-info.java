/** Turns the verdicts of {@code kube.model} into the core's plan. Pure. */
@NullMarked
package dev.starling.speaker.kube.plan;

import org.jspecify.annotations.NullMarked;
