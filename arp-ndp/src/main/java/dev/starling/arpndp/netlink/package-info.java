/** Netlink's sockets, and the writer and the reader of its messages, for all of its protocols. */
@NullMarked
package dev.starling.arpndp.netlink;

import org.jspecify.annotations.NullMarked;
