/**
 * Lets the IPs of a service without a primary wait for an owner that has fallen silent, for the
 * service's {@code takeoverDelay}. {@code TakeoverDelays} is the rule, and {@code HeldIps} is what
 * each owner declares for it. Pure.
 */
@NullMarked
package dev.starling.core.absence.delay;

import org.jspecify.annotations.NullMarked;
