package dev.starling.speaker.announce.link;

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
  private volatile String failure = "";

  public EchoProbers(InetAddress bind) {
    this.bind = bind;
  }

  @Override
  public Optional<HostProber> open() {
    try {
      HostProber prober = new Prober(new EchoSocket(bind, new SecureRandom().nextLong()));
      failure = "";
      return Optional.of(prober);
    } catch (IOException e) {
      failure = String.valueOf(e.getMessage());
      return Optional.empty();
    }
  }

  /** Returns why the last attempt to open a prober failed, or an empty string. */
  public String failure() {
    return failure;
  }

  private record Prober(EchoSocket socket) implements HostProber {
    @Override
    public boolean send(InetAddress host, long number) {
      return socket.send(host, number);
    }

    @Override
    public boolean read(LongConsumer replied) {
      return socket.read(replied);
    }

    @Override
    public void close() {
      socket.close();
    }
  }
}
