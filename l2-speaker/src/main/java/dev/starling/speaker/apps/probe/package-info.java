/**
 * Sends and observes the service probes. {@code core.health.serviceprobe} makes the decisions.
 *
 * <p>A standby that lacks the IP is probed at its own address, and its listening sockets show
 * whether its server would take the IP. A proof covers up to 32 ports, and a node that fails half
 * of them ranks last for the others too. To test the data plane, the peer sends a SYN and an ACK
 * that the node's rules must return, and for comparison one to port 9 of the IP and of the node.
 * Under IPVS only the ACK returns, and under an eBPF proxy neither does.
 */
@NullMarked
package dev.starling.speaker.apps.probe;

import org.jspecify.annotations.NullMarked;
