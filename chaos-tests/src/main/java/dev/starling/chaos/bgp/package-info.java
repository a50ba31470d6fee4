/** The lab for BGP on plain hosts: nodes behind a router, their faults, and bin/lab --bgp. */
@Internal
@NullMarked
package dev.starling.chaos.bgp;

import org.jetbrains.annotations.ApiStatus.Internal;
import org.jspecify.annotations.NullMarked;
