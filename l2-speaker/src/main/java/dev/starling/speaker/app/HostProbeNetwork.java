package dev.starling.speaker.app;

import dev.starling.election.ServiceIp;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.speaker.announce.link.PortTable;
import dev.starling.speaker.connections.kernel.KernelWorker;
import dev.starling.speaker.hostprobe.HostProbes;
import dev.starling.speaker.hostprobe.ProbingCard;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Gives the probes of hosts the captured links, and those that only carry kept connections. */
record HostProbeNetwork(PortTable ports, KernelWorker kernel, Supplier<SpeakerSettings> settings)
    implements HostProbes.Network {
  @Override
  public Optional<ProbingCard> card(String link) {
    return ports.probingCard(link).or(() -> kernel.probingCard(link));
  }

  @Override
  public Optional<InetAddress> peer(String node) {
    return settings.get().peers().stream()
        .filter(peer -> peer.name().equals(node))
        .map(peer -> peer.address().getAddress())
        .findFirst();
  }

  @Override
  public List<ServiceIp> nextHops(String link) {
    return kernel.nextHops(link);
  }
}
