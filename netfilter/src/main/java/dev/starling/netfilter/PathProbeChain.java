package dev.starling.netfilter;

import dev.starling.netfilter.probe.PathPacket;
import dev.starling.netfilter.probe.TcpFrame;
import java.nio.ByteBuffer;

/**
 * The chain of a {@link ForwardingTable} that forwards {@link PathPacket}s. A host returns a peer's
 * probe to its destination, so it needs no list of peers, and no running speaker. The rules obey
 * only packets with this speaker's token, which stays on the nodes' segment.
 */
final class PathProbeChain {
  static final String NAME = "probes";

  private static final int PREROUTING = 0;

  /** Before a firewall's reverse path filter, which would drop a probe from the loopback link. */
  private static final int PRIORITY = -310;

  private static final int CHAIN_HOOK = 4;
  private static final int CHAIN_TYPE = 7;
  private static final int HOOK_NUMBER = 1;
  private static final int HOOK_PRIORITY = 2;

  private PathProbeChain() {}

  /** Creates the chain, or replaces its rules. */
  static void add(Batch batch, Family family, long token) {
    byte[] mark = ByteBuffer.allocate(Long.BYTES).putLong(token).array();
    batch
        .add(Batch.NEW_CHAIN, family)
        .text(Batch.CHAIN_NAME, NAME)
        .text(CHAIN_TYPE, "filter")
        .nest(CHAIN_HOOK)
        .u32(HOOK_NUMBER, PREROUTING)
        .u32(HOOK_PRIORITY, PRIORITY)
        .end();
    batch.delete(Batch.DELETE_RULE, family).text(Batch.RULE_CHAIN, NAME);
    PathProbePeers.addMap(batch, family);
    probe(batch, family, PathPacket.SENDER_TOKEN, mark)
        .ttlAbove(PathPacket.FIRST_TTL - 1)
        .dupByPort(PathProbePeers.NAME, /* sameLink= */ false)
        .drop();
    probe(batch, family, PathPacket.SENDER_TOKEN, mark)
        .ttlAbove(PathPacket.LAST_TTL)
        .dupByPort(PathProbePeers.NAME, /* sameLink= */ true)
        .drop();
    probe(batch, family, PathPacket.PEER_TOKEN, mark)
        .ttlAbove(PathPacket.LAST_TTL)
        .dupToDestination()
        .drop();
    probe(batch, family, PathPacket.PEER_TOKEN, mark).drop();
    // A service probe with the token shows whether these rules get the packets of its port.
    new Rule(batch, family, NAME)
        .ttlAtMost(TcpFrame.RETURNED_TTL)
        .transport(false)
        .carries(TcpFrame.TOKEN, mark)
        .dupToSource()
        .drop();
  }

  private static Rule probe(Batch batch, Family family, int offset, byte[] mark) {
    return new Rule(batch, family, NAME).tcpTo(PathPacket.PORT).carries(offset, mark);
  }
}
