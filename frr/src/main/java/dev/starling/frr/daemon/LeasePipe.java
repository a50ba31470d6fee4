package dev.starling.frr.daemon;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/** The speaker's end of the guard's FIFO. No method blocks. For one thread. */
final class LeasePipe implements AutoCloseable {
  private final Path path;
  private @Nullable Ends ends;

  /** The reader never reads: it tells how many bytes the guard has not taken. */
  private record Ends(Object fileKey, FileChannel writer, FileInputStream reader) {}

  LeasePipe(Path path) {
    this.path = path;
  }

  /** Sends a line unless an earlier one is unread. Returns whether the guard took that one. */
  boolean send(String line) throws IOException {
    Object fileKey = fileKey();
    Ends open = ends;
    boolean known = open != null && open.fileKey().equals(fileKey);
    if (!known) {
      // Each guard makes a new FIFO, so that it reads no renewal of the past.
      close();
      open = fileKey == null ? null : open(fileKey);
      ends = open;
    }
    if (open == null || open.reader().available() > 0) {
      return false;
    }
    open.writer().write(ByteBuffer.wrap(line.getBytes(StandardCharsets.US_ASCII)));
    return known;
  }

  /** Sends a line even behind an unread one. The FIFO has room for both. */
  void sendLast(String line) throws IOException {
    Ends open = ends;
    if (open != null) {
      open.writer().write(ByteBuffer.wrap(line.getBytes(StandardCharsets.US_ASCII)));
    }
  }

  private @Nullable Object fileKey() throws IOException {
    try {
      BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
      return file.isOther() ? file.fileKey() : null;
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  private Ends open(Object fileKey) throws IOException {
    // Opened for writing only, a FIFO would block until a guard reads it.
    FileChannel writer = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      return new Ends(fileKey, writer, new FileInputStream(path.toFile()));
    } catch (IOException e) {
      writer.close();
      throw e;
    }
  }

  /** The guard sees end-of-file, as it does when the speaker is killed. */
  @Override
  public void close() throws IOException {
    Ends open = ends;
    ends = null;
    if (open != null) {
      try (FileInputStream _ = open.reader()) {
        open.writer().close();
      }
    }
  }
}
