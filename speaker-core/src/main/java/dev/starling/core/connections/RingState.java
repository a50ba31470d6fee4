package dev.starling.core.connections;

import dev.starling.core.cluster.MemberTable;
import dev.starling.core.connections.ring.CutOff;
import dev.starling.core.connections.ring.Forwarding;
import dev.starling.core.connections.ring.HostSilence;
import dev.starling.core.connections.ring.InheritedRing;
import dev.starling.core.connections.ring.LocalDrains;
import dev.starling.core.connections.ring.PeerHolders;
import dev.starling.core.connections.ring.Ranks;
import dev.starling.core.step.StepContext;

/**
 * The long-lived objects that describe the rings of one speaker. {@link Connections} creates them,
 * and shares them among the classes that do its work.
 *
 * @param node this node's name
 * @param peers what the other nodes hold
 * @param silence which of their hosts answer
 * @param cutOff whether this node's own port may explain a silence
 * @param drains the IPs that this node has lost, and whose connections it still serves
 * @param ranks this node's place among the holders of each IP
 * @param inherited the rules that this host's previous speaker has left in the kernel
 * @param forwarding the rules that this speaker has sent to the kernel
 */
record RingState(
    String node,
    MemberTable members,
    PeerHolders peers,
    HostSilence silence,
    CutOff cutOff,
    LocalDrains drains,
    Ranks ranks,
    InheritedRing inherited,
    Forwarding forwarding) {
  /** Returns the state of a speaker that has just started. */
  static RingState start(StepContext step, MemberTable members) {
    var peers = new PeerHolders(step.node(), members);
    var silence = new HostSilence(step.hosts());
    return new RingState(
        step.node(),
        members,
        peers,
        silence,
        new CutOff(peers, silence),
        new LocalDrains(),
        new Ranks(step.node()),
        new InheritedRing(),
        new Forwarding(step));
  }
}
