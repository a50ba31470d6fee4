package dev.starling.speaker.apps.hooks;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.starling.settings.host.PrivateFile;
import dev.starling.status.json.Json;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries {@link OwedReleases} to the next speaker of the same boot, which may lack settings. */
final class ReleaseFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReleaseFile.class);
  private static final int VERSION = 1;
  private static final int BYTES_MAX = 4 << 20;

  private final PrivateFile file;
  private final String boot;
  private final FileChannel lock;

  /** The file's format. */
  record Stored(int version, String boot, List<Owed> releases) {}

  /**
   * One service that this host serves.
   *
   * @param dueNanos when to release it; null while a speaker is in charge of it
   */
  record Owed(Command command, @Nullable Long dueNanos) {}

  /** All that a run of {@code onRelease} needs. */
  record Command(
      String node,
      String service,
      List<String> ips,
      List<String> argv,
      @Nullable String user,
      long timeoutMillis,
      long graceMillis) {}

  private ReleaseFile(PrivateFile file, String boot, FileChannel lock) {
    this.file = file;
    this.boot = boot;
    this.lock = lock;
  }

  /** Returns null while another speaker has the file: its services are not abandoned. */
  static @Nullable ReleaseFile open(Path folder, Path settings, Path bootId) throws IOException {
    String boot = Files.readString(bootId).strip();
    Files.createDirectories(folder);
    FileChannel lock =
        FileChannel.open(
            PrivateFile.of(folder, "release-lock", settings).path(),
            Set.of(CREATE, WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    if (lock.tryLock() == null) {
      lock.close();
      return null;
    }
    return new ReleaseFile(PrivateFile.of(folder, "release", settings), boot, lock);
  }

  List<Owed> load() {
    if (!Files.exists(file.path())) {
      return List.of();
    }
    try {
      file.requireTrusted();
      Stored stored = Json.read(file.read(BYTES_MAX), Stored.class);
      return stored.version() == VERSION && stored.boot().equals(boot)
          ? stored.releases()
          : List.of();
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("ignoring the owed releases in {}: {}", file.path(), e.getMessage());
      return List.of();
    }
  }

  void save(Collection<Owed> releases) {
    try {
      if (releases.isEmpty()) {
        Files.deleteIfExists(file.path());
      } else {
        var stored = new Stored(VERSION, boot, List.copyOf(releases));
        file.write(Json.bytes(stored), /* durable= */ false);
      }
    } catch (IOException e) {
      LOG.warn("cannot store the owed releases in {}: {}", file.path(), e.toString());
    }
  }

  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException _) {
      // The end of the process frees the lock too.
    }
  }
}
