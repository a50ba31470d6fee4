package dev.starling.migrate.keepalived;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The files that an import may read. */
public interface Sources {
  /**
   * Returns at most {@code limit} bytes of a file.
   *
   * @throws IOException whose message is the reason in a few words
   */
  byte[] read(Path file, int limit) throws IOException;

  /** Returns at most {@code limit} names in a folder; none if it is no readable folder. */
  List<String> list(Path folder, int limit);
}
