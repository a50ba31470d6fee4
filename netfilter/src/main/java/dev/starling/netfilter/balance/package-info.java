/**
 * The nftables table of the setting {@code balance}, which sends each new flow to the node of its
 * bucket.
 */
@NullMarked
package dev.starling.netfilter.balance;

import org.jspecify.annotations.NullMarked;
