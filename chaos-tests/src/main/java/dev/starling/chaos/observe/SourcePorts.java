package dev.starling.chaos.observe;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Source ports for clients that count failed connections. A node's conntrack keeps the entry of an
 * unanswered SYN for two minutes, so a port that the kernel reused would repeat an old failure.
 */
public final class SourcePorts {
  /** The ports are below the kernel's own range, and last 200 s at 100 connections a second. */
  private static final int FIRST = 12_000;

  private static final int COUNT = 20_000;
  private static final AtomicInteger USED = new AtomicInteger();

  private SourcePorts() {}

  /** Binds a socket to the next port in turn. */
  public static void bind(Socket socket) throws IOException {
    socket.setReuseAddress(true);
    socket.bind(new InetSocketAddress(FIRST + Math.floorMod(USED.getAndIncrement(), COUNT)));
  }
}
