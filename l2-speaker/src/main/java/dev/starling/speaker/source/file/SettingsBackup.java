package dev.starling.speaker.source.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.speaker.config.Settings;
import dev.starling.speaker.files.AtomicFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last settings that a Pod's speaker has accepted. All speakers share a ConfigMap, so a refused
 * change would stop them all at the next power outage. A new Pod has no backup, so that a rollout
 * stops at its first Pod. A graceful node shutdown replaces the Pod, and so loses the backup too.
 */
public final class SettingsBackup {
  private static final Logger LOG = LoggerFactory.getLogger(SettingsBackup.class);

  private final Path file;

  /** Comes last, so that a file that a power cut has shortened belongs to no Pod. */
  private final byte[] trailer;

  public SettingsBackup(Path folder, String podUid) {
    file = folder.resolve("accepted-settings");
    trailer = ("\n# Pod " + podUid + "\n").getBytes(UTF_8);
  }

  Optional<byte[]> read() {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] all = in.readNBytes(Settings.MAX_FILE_BYTES + trailer.length);
      int end = all.length - trailer.length;
      return end >= 0 && Arrays.equals(Arrays.copyOfRange(all, end, all.length), trailer)
          ? Optional.of(Arrays.copyOf(all, end))
          : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  void write(byte[] settings) {
    try {
      AtomicFile.replace(
          file,
          out -> {
            out.write(settings);
            out.write(trailer);
          });
    } catch (IOException e) {
      LOG.debug("cannot keep the accepted settings: {}", e.toString());
    }
  }
}
