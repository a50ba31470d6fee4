package dev.starling.frr.daemon;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The folder of FRR's sockets, locked for one speaker. */
final class SocketFolder implements AutoCloseable {
  /** The units make this folder, by RuntimeDirectory=. */
  private static final Path DEFAULT = Path.of("/run/starling/frr");

  private static final int DEFAULT_FOLDERS_MAX = 256;

  /** A socket's path has at most 107 bytes, of which the link and the file name take 19. */
  private static final int PATH_BYTES_MAX = 88;

  private final Path path;
  private final FileChannel lock;

  private SocketFolder(Path path, FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  /** Locks the folder of the options, or throws the cause and the remedy. */
  static SocketFolder claim(GuardOptions options) throws IOException {
    Path given = options.sockets();
    int tries = given == null ? DEFAULT_FOLDERS_MAX : 1;
    Path path = preferred(options);
    try {
      for (int n = 1; n <= tries; n++) {
        path = n == 1 ? path : path.resolveSibling("frr-" + n);
        prepare(path, options.external());
        FileChannel lock = tryLock(path.resolve("speaker.lock"));
        if (lock != null) {
          return new SocketFolder(path, lock);
        }
      }
    } catch (FileSystemException e) {
      throw new IOException(
          "cannot use "
              + path
              + " for FRR's sockets ("
              + e
              + "); set bgp.frr.sockets to a folder"
              + " that the speaker may write to",
          e);
    }
    throw new IOException(
        "another speaker uses " + path + "; give each speaker its own bgp.frr.sockets");
  }

  /** Returns the folder that {@link #claim} tries first. */
  static Path preferred(GuardOptions options) {
    Path given = options.sockets();
    return given == null ? DEFAULT : given.toAbsolutePath();
  }

  private static void prepare(Path path, boolean external) throws IOException {
    if (path.toString().getBytes(StandardCharsets.UTF_8).length > PATH_BYTES_MAX) {
      throw new IOException(
          path + " is too long for a socket; set bgp.frr.sockets to at most 88 bytes");
    }
    if (external) {
      if (!Files.isDirectory(path)) {
        throw new IOException(GuardObstacles.noGuard(path));
      }
      return;
    }
    if (path.getParent() != null) {
      // Only the last folder is private: a speaker of another user may need its parent.
      Files.createDirectories(path.getParent());
    }
    Files.createDirectories(
        path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Set<PosixFilePermission> mode = Files.getPosixFilePermissions(path);
    long owner = Integer.toUnsignedLong((Integer) Files.getAttribute(path, "unix:uid"));
    if (owner != currentUid()
        || mode.contains(PosixFilePermission.GROUP_WRITE)
        || mode.contains(PosixFilePermission.OTHERS_WRITE)) {
      throw new IOException(
          path
              + " belongs to another user, or others may write to it; set bgp.frr.sockets to a"
              + " private folder, because FRR's sockets expose the passwords");
    }
  }

  /** The kernel gives a process's folder in /proc, unlike its files, to the effective user. */
  private static long currentUid() throws IOException {
    return Integer.toUnsignedLong((Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
  }

  private static @Nullable FileChannel tryLock(Path file) throws IOException {
    FileChannel channel = FileChannel.open(file, CREATE, WRITE);
    boolean locked = false;
    try {
      locked = channel.tryLock() != null;
      return locked ? channel : null;
    } catch (OverlappingFileLockException e) {
      return null;
    } finally {
      if (!locked) {
        channel.close();
      }
    }
  }

  Path path() {
    return path;
  }

  /** Returns whether the folder is still the one that was locked. */
  boolean intact() {
    return Files.exists(path.resolve("speaker.lock"));
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
