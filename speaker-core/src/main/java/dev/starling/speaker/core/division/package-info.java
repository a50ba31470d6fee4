/**
 * Divides the flows of a balanced IP among the nodes, in bucket tables. See BalanceSimTest.
 *
 * <p>A peer loses its share only if its handshakes fail so much more often than the owner's that
 * the chance is below one in a million.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.division;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
