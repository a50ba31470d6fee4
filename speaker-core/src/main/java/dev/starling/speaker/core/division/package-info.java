/** Divides the flows of a balanced IP among the nodes, in bucket tables. See BalanceSimTest. */
@Internal
@NullMarked
package dev.starling.speaker.core.division;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
