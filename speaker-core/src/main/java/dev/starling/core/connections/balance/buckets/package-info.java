/**
 * The values and the arithmetic of {@code balance}, which the settings, the daemon and the status
 * use too. A kernel hashes each flow to a <i>bucket</i>, and passes it to the bucket's node. The
 * parent package decides which nodes serve.
 */
@NullMarked
package dev.starling.core.connections.balance.buckets;

import org.jspecify.annotations.NullMarked;
