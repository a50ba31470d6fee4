/**
 * The failure detector, and the lease that makes its verdicts safe. Pure: no clock and no socket.
 *
 * <p>Each member has a few <i>observers</i>, and is their <i>subject</i>. An observer sends a
 * heartbeat ({@link Signal.Probe}) in each interval, and the subject acknowledges it. After a
 * timeout without an acknowledgement, the observer sends an <i>alert</i> to the oldest members of
 * the view. Alerts of more than half of the observers make a <i>suspicion</i>, and the coordinator
 * evicts the subject. One broken path therefore evicts no member that has two observers or more.
 *
 * <p>Each heartbeat also returns the number of the last acknowledgement that the observer received.
 * From that the subject computes the earliest time of an alert, and stops answering for its IPs
 * before it ({@link Lease}). A partition can leave a subject together with its observers, so a
 * unique IP may also need a {@link QuorumLease}. Released names call the lease <i>permit</i>.
 *
 * <p>An observer may always alert later than the timeout, and does so for a stalled speaker ({@link
 * StallProbes}), after its own outage ({@link OwnOutage}), under congestion ({@link RoundTrips})
 * and under CPU starvation ({@link StarvationDetector}). Only a crash hint ({@link Verification})
 * is faster than the timeout, and does not wait for the lease. {@link
 * DetectorEffect.Suspect#silent} tells the caller whether the lease is known to have ended.
 */
@NullMarked
package dev.starling.membership.detect;

import org.jspecify.annotations.NullMarked;
