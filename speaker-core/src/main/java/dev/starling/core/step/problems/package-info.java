/** The catalogue of problems that the log, the status and the doctor report. Pure. */
@NullMarked
package dev.starling.core.step.problems;

import org.jspecify.annotations.NullMarked;
