/**
 * The values and the arithmetic of {@code balance}. A kernel hashes each flow to a <i>bucket</i>,
 * and passes it to the bucket's node. The package {@code connections} decides which nodes serve.
 */
@NullMarked
package dev.starling.core.connections.balance.buckets;

import org.jspecify.annotations.NullMarked;
