/**
 * Network interfaces: captures, frames, multicast groups and routes. I/O only; the policy is in
 * {@code core.announce.l2}.
 */
@NullMarked
package dev.starling.speaker.announce.link;

import org.jspecify.annotations.NullMarked;
