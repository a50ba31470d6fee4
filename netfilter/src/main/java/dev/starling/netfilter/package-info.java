/**
 * Conntrack and nf_tables through netlink, in the calling thread's network namespace. Each rule
 * must load again from a saved ruleset, which KernelWorkerIT and BalanceTableIT check.
 */
@NullMarked
package dev.starling.netfilter;

import org.jspecify.annotations.NullMarked;
