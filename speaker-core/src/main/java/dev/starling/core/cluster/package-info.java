/**
 * The members of the view and their state: exchange, quorum, settling, isolation and drain. Pure.
 *
 * <p>The smaller group yields in a merge; view ids cannot decide that, because a minority goes
 * through more views. It probes the segment again, but with more than 500 IPs it releases all,
 * because the probes would prolong the overlap.
 *
 * <p>A speaker with a provisional claim does not repeat its announcements each minute. It leaves
 * the last owner's probes unanswered, so that the owner releases nothing when the uplink returns.
 * If the witness returns and no peer shows up within 1.5 s, the claim becomes an ordinary one, and
 * the speaker announces it again for the router.
 */
@NullMarked
package dev.starling.core.cluster;

import org.jspecify.annotations.NullMarked;
