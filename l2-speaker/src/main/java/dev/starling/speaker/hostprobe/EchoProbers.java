package dev.starling.speaker.hostprobe;

import dev.starling.arpndp.link.EchoSocket;
import dev.starling.membership.HostProber;
import java.io.IOException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Opens the prober that tests whether a peer's host is up, by ICMP echo from the bind address. */
public final class EchoProbers implements HostProber.Opener {
  private final InetAddress bind;

  public EchoProbers(InetAddress bind) {
    this.bind = bind;
  }

  @Override
  public Optional<HostProber> open() {
    try {
      return Optional.of(new Prober(new EchoSocket(bind, new SecureRandom().nextLong())));
    } catch (IOException _) {
      // ARP still shows a stall, and the status names a host that neither probe reaches.
      return Optional.empty();
    }
  }

  private record Prober(EchoSocket socket) implements HostProber {
    @Override
    public void send(InetAddress host, long number) {
      var _ = socket.send(host, number);
    }

    @Override
    public void read(LongConsumer replied) {
      var _ = socket.read(replied);
    }

    @Override
    public void close() {
      socket.close();
    }
  }
}
