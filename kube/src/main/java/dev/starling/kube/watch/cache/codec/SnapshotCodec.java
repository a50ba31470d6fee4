package dev.starling.kube.watch.cache.codec;

import dev.starling.core.json.JsonFaults;
import dev.starling.kube.client.json.JsonStream;
import dev.starling.kube.model.Snapshot;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The format of the cache file, from which a speaker starts while the API server is away.
 *
 * <p>A header line has {@code starling-kube}, the format version, and the SHA-256 and length of the
 * body. A damaged file that still parsed could lack a Service or a peer, or have a wrong IP. So the
 * whole body is checked before any of it is used; {@code SnapshotCodecTest} tries every truncation
 * and flipped bit.
 *
 * <p>The body is JSON in the form of the API's objects, so that the same readers serve both. Both
 * directions stream, and so take two passes, because the whole file may not fit on the heap.
 */
public final class SnapshotCodec {
  private static final String WORD = "starling-kube";
  private static final String VERSION = "1";
  private static final int HEADER_BYTES_MAX = 128;
  private static final int HEADER_WORDS = 4;
  private static final int BUFFER_BYTES = 8 << 10;
  private static final JsonFactory FACTORY = JsonStream.factory();

  /** A file, which is read more than once. */
  @FunctionalInterface
  public interface Source {
    /** Opens the file at its start. */
    InputStream open() throws IOException;
  }

  /** Writes what follows the header. It is called twice, and must write the same bytes. */
  @FunctionalInterface
  public interface Body {
    void writeTo(OutputStream out) throws IOException;
  }

  private SnapshotCodec() {}

  /**
   * Writes a snapshot. Returns false, and writes nothing, if it exceeds {@code bytesMax}.
   *
   * @throws IOException if {@code out} fails
   */
  public static boolean write(Snapshot snapshot, OutputStream out, long bytesMax)
      throws IOException {
    return write(WORD, body -> SnapshotWriter.write(FACTORY, snapshot, body), out, bytesMax);
  }

  /** Writes any body, after a header that begins with {@code word}. */
  public static boolean write(String word, Body body, OutputStream out, long bytesMax)
      throws IOException {
    Digest digest = new Digest(bytesMax - HEADER_BYTES_MAX);
    try {
      writeTo(body, digest);
    } catch (Digest.TooLongException _) {
      return false;
    }
    String header =
        String.join(" ", word, VERSION, digest.hex(), Long.toString(digest.length())) + "\n";
    out.write(header.getBytes(StandardCharsets.US_ASCII));
    writeTo(body, out);
    return true;
  }

  private static void writeTo(Body body, OutputStream out) throws IOException {
    try {
      body.writeTo(out);
    } catch (JacksonException e) {
      throw JsonFaults.checked(e);
    }
  }

  /**
   * Decodes a file. A corrupt or oversized one yields {@link CacheContent.Bad}.
   *
   * @throws IOException if the file cannot be read
   */
  public static CacheContent decode(Source file, long bytesMax) throws IOException {
    CacheFault fault = verify(WORD, file, bytesMax);
    if (fault != null) {
      return new CacheContent.Bad(fault);
    }
    try (InputStream in = body(file)) {
      Snapshot snapshot = read(in);
      return snapshot == null
          ? new CacheContent.Bad(CacheFault.CONTENT)
          : new CacheContent.Good(snapshot);
    }
  }

  /** Checks the header of a file against its body. Returns null if they agree. */
  public static @Nullable CacheFault verify(String word, Source file, long bytesMax)
      throws IOException {
    Digest digest = new Digest(bytesMax);
    try (InputStream in = new BufferedInputStream(file.open(), BUFFER_BYTES)) {
      String header = header(in);
      in.transferTo(digest);
      return faultOf(word, header, digest);
    } catch (Digest.TooLongException _) {
      return CacheFault.TOO_LARGE;
    }
  }

  /** Opens a file after its header. */
  public static InputStream body(Source file) throws IOException {
    InputStream in = new BufferedInputStream(file.open(), BUFFER_BYTES);
    try {
      header(in);
      return in;
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  private static @Nullable CacheFault faultOf(String word, String header, Digest body) {
    String[] words = header.split(" ", -1);
    if (!words[0].equals(word) || words.length != HEADER_WORDS) {
      return CacheFault.NO_CACHE;
    }
    if (!words[1].equals(VERSION)) {
      return CacheFault.OTHER_VERSION;
    }
    if (!words[3].equals(Long.toString(body.length()))) {
      return CacheFault.WRONG_LENGTH;
    }
    return words[2].equals(body.hex()) ? null : CacheFault.WRONG_CHECKSUM;
  }

  /** Reads the first line, without its line break. */
  private static String header(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    int next = in.read();
    while (next >= 0 && next != '\n' && line.length() < HEADER_BYTES_MAX) {
      line.append((char) next);
      next = in.read();
    }
    return line.toString();
  }

  private static @Nullable Snapshot read(InputStream body) {
    try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), body)) {
      json.nextToken();
      SnapshotReader parts = new SnapshotReader();
      JsonStream.object(json, parts::field);
      return parts.snapshot();
    } catch (IOException | JacksonException _) {
      return null;
    }
  }
}
