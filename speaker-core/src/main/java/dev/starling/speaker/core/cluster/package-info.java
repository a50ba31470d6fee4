/**
 * The members of the view and their state: exchange, quorum, settling, isolation and drain. Pure.
 *
 * <p>Size decides which group yields in a merge. View ids cannot, because a minority goes through
 * more views.
 *
 * <p>A speaker with a provisional claim leaves the last owner's probes unanswered, so that the
 * owner releases nothing when the uplink returns. When the claim becomes an ordinary one, the
 * speaker announces it again for the router.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.cluster;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
