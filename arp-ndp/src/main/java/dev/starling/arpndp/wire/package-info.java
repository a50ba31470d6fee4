/**
 * Pure codecs for ARP (RFC 826, RFC 5227) and NDP (RFC 4861, RFC 6980) on Ethernet. The records
 * hold only valid messages. The parsers never throw, and return the reason for a malformed frame.
 */
@NullMarked
package dev.starling.arpndp.wire;

import org.jspecify.annotations.NullMarked;
