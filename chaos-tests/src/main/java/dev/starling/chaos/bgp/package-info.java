/** The lab for BGP on plain hosts: nodes behind a router, their faults, and bin/lab --bgp. */
@NullMarked
package dev.starling.chaos.bgp;

import org.jspecify.annotations.NullMarked;
