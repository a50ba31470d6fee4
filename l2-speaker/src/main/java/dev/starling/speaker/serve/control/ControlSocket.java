package dev.starling.speaker.serve.control;

import dev.starling.status.control.ControlReply;
import dev.starling.status.control.ControlRequest;
import dev.starling.status.control.Lines;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens in a folder that only the speaker's user and root can enter, and serves one client at a
 * time. A lock file tells the socket of a running speaker from one that a killed speaker has left.
 */
final class ControlSocket implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlSocket.class);
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(1);
  private static final Duration ERROR_PAUSE = Duration.ofMillis(100);
  private static final String PRIVATE = "rwx------";

  private final Path path;
  private final FileChannel lock;
  private final ServerSocketChannel server;

  private ControlSocket(Path path, FileChannel lock, ServerSocketChannel server) {
    this.path = path;
    this.lock = lock;
    this.server = server;
  }

  /** Binds the socket in {@code folder}, which it creates if necessary. */
  static ControlSocket bind(Path folder) throws IOException {
    requirePrivate(folder);
    FileChannel lock =
        FileChannel.open(
            folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (!tryLock(lock)) {
        throw new IOException(
            "another speaker uses the folder; stop it, or give a speaker of another cluster its own");
      }
      Path path = folder.resolve(ControlRequest.SOCKET_NAME);
      Files.deleteIfExists(path);
      return new ControlSocket(path, lock, listen(path));
    } catch (IOException e) {
      lock.close();
      throw e;
    }
  }

  private static boolean tryLock(FileChannel lock) throws IOException {
    try {
      return lock.tryLock() != null;
    } catch (OverlappingFileLockException _) {
      return false;
    }
  }

  private static ServerSocketChannel listen(Path path) throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      server.bind(UnixDomainSocketAddress.of(path));
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
      return server;
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  /* The speaker changes no mode itself: the folder may be one that others need, such as /tmp. */
  private static void requirePrivate(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      Files.createDirectories(
          folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(PRIVATE)));
    }
    PosixFileAttributes found = Files.readAttributes(folder, PosixFileAttributes.class);
    if (!found.owner().equals(Files.getOwner(Path.of("/proc/self")))
        || !PosixFilePermissions.toString(found.permissions()).equals(PRIVATE)) {
      throw new IOException("the folder must belong to the speaker's user and have mode 0700");
    }
  }

  /** Answers requests in the background until it is closed. */
  void serve(Function<ControlRequest.Call, ControlReply> handler) {
    Thread.ofPlatform().daemon().name("control").start(() -> acceptAll(handler));
  }

  private void acceptAll(Function<ControlRequest.Call, ControlReply> handler) {
    while (server.isOpen()) {
      try (SocketChannel client = server.accept()) {
        var request =
            ControlRequest.of(Lines.read(client, ControlRequest.MAX_BYTES, REQUEST_LIMIT));
        ControlReply reply =
            request == null
                ? new ControlReply(null, ControlRequest.UNKNOWN)
                : handler.apply(request);
        Lines.write(
            client, (Json.reveal(reply) + "\n").getBytes(StandardCharsets.UTF_8), REQUEST_LIMIT);
      } catch (IOException e) {
        LOG.debug("control socket: {}", e.toString());
        // Without free file descriptors, accept fails at once, and the loop would spin.
        LockSupport.parkNanos(ERROR_PAUSE.toNanos());
      }
    }
  }

  @Override
  public void close() {
    try (lock;
        server) {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      LOG.debug("cannot remove {}: {}", path, e.toString());
    }
  }
}
