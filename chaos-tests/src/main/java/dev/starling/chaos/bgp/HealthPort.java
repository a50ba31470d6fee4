package dev.starling.chaos.bgp;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;

/**
 * A TCP port for a health check. It closes while the application still serves, so that every lost
 * datagram is the fault of the withdrawal.
 */
final class HealthPort implements AutoCloseable {
  static final int PORT = 7781;

  private final ServerSocketChannel listener;

  HealthPort(Namespace namespace) {
    listener = namespace.call(() -> ServerSocketChannel.open().bind(new InetSocketAddress(PORT)));
    Thread.ofPlatform().name(namespace.name() + "-health").daemon().start(this::accept);
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new LabException("cannot close the health port", e);
    }
  }

  private void accept() {
    while (listener.isOpen()) {
      try {
        listener.accept().close();
      } catch (IOException e) {
        // The port was closed.
      }
    }
  }
}
