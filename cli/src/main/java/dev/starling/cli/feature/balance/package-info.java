/**
 * What the commands say about the setting {@code balance}, which divides the flows of an IP among
 * several nodes.
 */
@NullMarked
package dev.starling.cli.feature.balance;

import org.jspecify.annotations.NullMarked;
