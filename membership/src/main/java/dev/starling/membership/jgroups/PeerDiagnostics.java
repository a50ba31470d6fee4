package dev.starling.membership.jgroups;

import dev.starling.membership.MemberId;
import dev.starling.membership.Peer;
import dev.starling.membership.PeerProblem;
import dev.starling.membership.diagnose.Diagnoser;
import dev.starling.membership.diagnose.PeerFacts;
import dev.starling.membership.diagnose.Seen;
import dev.starling.membership.jgroups.peers.ExpectedHosts;
import dev.starling.membership.jgroups.peers.JGroupsAddresses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;

/** Feeds the {@link Diagnoser} with the state of the group, and sends its inquiries. */
final class PeerDiagnostics implements AutoCloseable {
  private final Peer self;
  private final long selfNode;
  private final Gate gate;
  private final ExpectedHosts hosts;
  private final Diagnoser diagnoser;
  private final InquirySocket socket;
  private volatile List<PeerProblem> problems = List.of();
  private boolean closed;

  PeerDiagnostics(Config config, Gate gate, ExpectedHosts hosts) {
    this.gate = gate;
    this.hosts = hosts;
    self = new Peer(config.node(), config.bind());
    selfNode = MemberId.hash(config.node());
    diagnoser = new Diagnoser(self, config.cluster(), gate.evidence());
    socket = new InquirySocket(config.bind().getAddress(), gate);
  }

  /** The result of the last round. */
  List<PeerProblem> problems() {
    return problems;
  }

  /** Runs one round, and returns whether a peer needs inquiries or a problem has been found. */
  synchronized boolean round(ProtocolStack stack) {
    if (closed) {
      return false;
    }
    socket.receive();
    diagnoser.beginRound(hosts.list().size(), System.nanoTime());
    if (diagnoser.isStarved()) {
      problems = List.of();
      return true;
    }
    View view = stack.transport().view();
    List<MemberId> ids =
        view == null ? List.of() : JGroupsAddresses.members(view.getMembers().stream());
    Set<MemberId> observed = stack.detector().observed();
    List<Peer> members = new ArrayList<>();
    Map<Long, PeerFacts> present = new HashMap<>();
    for (MemberId member : ids) {
      PhysicalAddress address = stack.detector().physical(member);
      ExpectedHosts.Host host = hosts.of(member.node()).orElse(null);
      if (address != null && member.node() == selfNode) {
        members.add(new Peer(self.node(), JGroupsAddresses.socket(address)));
      } else if (address != null && host != null) {
        var role = observed.contains(member) ? PeerFacts.Role.OBSERVED : PeerFacts.Role.MEMBER;
        PeerFacts facts = facts(host.name(), address, role);
        present.putIfAbsent(member.node(), facts);
        members.add(facts.peer());
      }
    }
    // Skips an absent host that shares its address: another node may have taken the address over.
    Map<PhysicalAddress, Integer> listings = new HashMap<>();
    hosts.list().forEach(host -> listings.merge(host.address(), 1, Integer::sum));
    List<PeerFacts> peers = new ArrayList<>();
    for (ExpectedHosts.Host host : hosts.expected()) {
      PeerFacts member = present.get(host.node());
      if (member != null) {
        peers.add(member);
      } else if (listings.getOrDefault(host.address(), 1) == 1) {
        peers.add(facts(host.name(), host.address(), PeerFacts.Role.ABSENT));
      }
    }
    diagnoser.slowDown(stack.merger().slowdown(), peers.size(), System.nanoTime());
    Diagnoser.Round round = diagnoser.round(peers, members, System.nanoTime());
    problems = round.problems();
    socket.send(round, diagnoser.notice().encode());
    return !diagnoser.isIdle();
  }

  private PeerFacts facts(String name, PhysicalAddress address, PeerFacts.Role role) {
    Seen<Integer> heard =
        gate.source(address)
            .map(source -> new Seen<>(source.aheadSeconds(), source.lastNanos()))
            .orElse(null);
    return new PeerFacts(new Peer(name, JGroupsAddresses.socket(address)), role, heard);
  }

  @Override
  public synchronized void close() {
    closed = true;
    socket.close();
  }
}
