package dev.starling.settings.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/** Decodes the settings file and the key file, as UTF-8 unless a byte order mark says otherwise. */
public final class Encodings {
  /** U+FFFD, which stands in the text for bytes that are not valid in the encoding. */
  public static final char REPLACEMENT = 0xfffd;

  private static final char BYTE_ORDER_MARK = 0xfeff;

  private Encodings() {}

  /** The text without its byte order mark. Invalid bytes become U+FFFD. */
  public static String decode(byte[] bytes) {
    String text = new String(bytes, of(bytes));
    return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
  }

  /** Returns the encoding that the byte order mark names, or else UTF-8. */
  static Charset of(byte[] bytes) {
    // The reader itself would refuse Latin-1 in a comment, so it reads no character.
    try (var reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
      var _ = reader.read(new char[0]);
      return reader.getEncoding();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
