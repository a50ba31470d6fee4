package dev.starling.speaker.jvm;

import com.sun.jna.Native;
import com.sun.jna.Platform;
import dev.starling.arpndp.libc.Libc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A duplicate of the cluster socket's file descriptor, with a high number, so that the port closes
 * first in a crash. Linux releases a dead process's files from the highest descriptor down. Each
 * capture and inotify instance waits for the kernel's grace periods, and would delay the crash
 * hint.
 */
public final class PortDescriptor implements AutoCloseable {
  /** The highest number under the usual limit of 1,024 open files. */
  static final int NUMBER = 1023;

  private static final Logger LOG = LoggerFactory.getLogger(PortDescriptor.class);

  private final InetSocketAddress local;
  private int duplicate = -1;
  private boolean closed;

  public PortDescriptor(InetAddress bind, int port) {
    local = new InetSocketAddress(bind, port);
  }

  /** Duplicates the descriptor on a new thread, since that may block. The port must be bound. */
  public void begin() {
    Thread.ofPlatform().daemon().name("port-descriptor").start(this::open);
  }

  /** A failure only delays the crash hint, so it is no error. */
  synchronized void open() {
    if (closed || duplicate >= 0 || !Platform.isLinux()) {
      return;
    }
    try {
      duplicate = SocketCalls.fcntl(SocketCalls.find(local), SocketCalls.F_DUPFD_CLOEXEC, NUMBER);
      if (duplicate < 0) {
        LOG.debug("no high descriptor for {}: error {}", local, Native.getLastError());
      }
    } catch (LinkageError e) {
      LOG.debug("no high descriptor for {}", local, e);
    }
  }

  /** Call it before the socket is closed, because the duplicate keeps the port bound. */
  @Override
  public synchronized void close() {
    closed = true;
    if (duplicate >= 0) {
      Libc.close(duplicate);
      duplicate = -1;
    }
  }
}
