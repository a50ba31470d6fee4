/**
 * The values and the arithmetic of {@code balance}. A kernel hashes each flow to a <i>bucket</i>,
 * and passes it to the bucket's node. The package {@code connections} decides which nodes serve.
 */
@Internal
@NullMarked
package dev.starling.speaker.core.balance;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
