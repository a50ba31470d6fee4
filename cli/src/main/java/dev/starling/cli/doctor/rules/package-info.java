/**
 * The checks of {@code starling doctor}: pure functions from facts to findings. A fault that breaks
 * clients also belongs in ClientPathAudit, and needs a row in doctor-verdict.txt.
 */
@NullMarked
package dev.starling.cli.doctor.rules;

import org.jspecify.annotations.NullMarked;
