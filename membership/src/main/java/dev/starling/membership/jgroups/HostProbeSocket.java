package dev.starling.membership.jgroups;

import dev.starling.membership.HostProber;
import java.net.InetAddress;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Probes the peers' kernels through a socket that may open late. Until then it sends nothing. */
final class HostProbeSocket implements HostProber {
  private final Opener opener;
  private volatile @Nullable HostProber open;
  private boolean closed;

  HostProbeSocket(Opener opener) {
    this.opener = opener;
  }

  /** Opens the socket if necessary. That may load native code, so no heartbeat thread calls it. */
  synchronized void open() {
    if (open == null && !closed) {
      open = opener.open().orElse(null);
    }
  }

  boolean isOpen() {
    return open != null;
  }

  @Override
  public void send(InetAddress host, long number) {
    HostProber prober = open;
    if (prober != null) {
      prober.send(host, number);
    }
  }

  @Override
  public void read(LongConsumer replied) {
    HostProber prober = open;
    if (prober != null) {
      prober.read(replied);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    HostProber prober = open;
    if (prober != null) {
      prober.close();
    }
  }
}
