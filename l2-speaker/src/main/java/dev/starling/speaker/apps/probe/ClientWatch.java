package dev.starling.speaker.apps.probe;

import dev.starling.core.health.serviceprobe.Observation;
import dev.starling.core.health.serviceprobe.ServicePort;
import dev.starling.core.step.time.Instants;
import dev.starling.election.ServiceIp;
import dev.starling.netfilter.probe.TcpTap;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Keeps a capture of the clients' handshakes open between the watches. For one thread. */
final class ClientWatch {
  private static final int PEERS_MAX = 256;

  /** The core asks every second for as long as it needs the capture. */
  private static final long IDLE_MILLIS = 5_000;

  private final ServiceProbeHost host;
  private final Set<ServiceIp> peers = new HashSet<>();
  private Set<Integer> numbers = Set.of();
  private @Nullable TcpTap tap;
  private long idleNanos = Instants.NEVER;

  ClientWatch(ServiceProbeHost host) {
    this.host = host;
  }

  void ignore(Set<ServiceIp> sourcesOfProbes) {
    if (peers.size() >= PEERS_MAX) {
      peers.clear();
    }
    peers.addAll(sourcesOfProbes);
  }

  Map<ServicePort, Observation> read(List<ServicePort> ports) throws IOException {
    Set<Integer> wanted = ports.stream().map(ServicePort::port).collect(Collectors.toSet());
    if (tap == null || !numbers.equals(wanted)) {
      close();
      tap = TcpTap.ofHandshakes(wanted);
      numbers = wanted;
    }
    idleNanos = Instants.after(System.nanoTime(), IDLE_MILLIS);
    var handshakes = new Handshakes();
    handshakes.add(tap.read());
    Map<ServicePort, Observation> seen = new HashMap<>();
    for (ServicePort port : ports) {
      ServiceProbeHost.Station station = host.stationFor(port.ip());
      if (station != null) {
        seen.put(port, Observation.of(handshakes.at(port, station.mac(), peers)));
      }
    }
    return seen;
  }

  void closeIfIdle() {
    if (Instants.hasCome(idleNanos, System.nanoTime())) {
      close();
    }
  }

  private void close() {
    if (tap != null) {
      tap.close();
      tap = null;
    }
  }
}
