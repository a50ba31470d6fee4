/**
 * The checks of {@code starling doctor}: pure functions from facts to findings. A fault that breaks
 * clients also belongs in ClientPathAudit. Each call of {@code Topic.failure} or {@code
 * Topic.warning}, but none of {@code Finding.of}, needs a row in l2-speaker's doctor-verdict.txt.
 */
@NullMarked
package dev.starling.cli.doctor.rules;

import org.jspecify.annotations.NullMarked;
