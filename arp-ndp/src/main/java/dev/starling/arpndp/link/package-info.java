/**
 * The host's links, addresses, routes and multicast groups, accessed through sysfs, netlink and
 * sockets. Frame capture is in the {@code pcap} package.
 */
@NullMarked
package dev.starling.arpndp.link;

import org.jspecify.annotations.NullMarked;
