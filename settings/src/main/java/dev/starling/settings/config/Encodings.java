package dev.starling.settings.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/** Decodes the settings file and the key file, which may be in UTF-8, UTF-16 or UTF-32. */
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

  /** Returns the encoding that the byte order mark or the first character shows, or else UTF-8. */
  static Charset of(byte[] bytes) {
    // As in YAML 1.2, section 5.2: the zero bytes of a first character in ASCII tell its width.
    StringBuilder start = new StringBuilder();
    for (int i = 0; i < Math.min(bytes.length, Integer.BYTES); i++) {
      start.append(bytes[i] == 0 ? '0' : bytes[i] > 0 ? 'a' : '?');
    }
    return switch (start.toString()) {
      case "000a" -> StandardCharsets.UTF_32BE;
      case "a000" -> StandardCharsets.UTF_32LE;
      case String it when it.startsWith("0a") -> StandardCharsets.UTF_16BE;
      case String it when it.startsWith("a0") -> StandardCharsets.UTF_16LE;
      default -> ofByteOrderMark(bytes);
    };
  }

  private static Charset ofByteOrderMark(byte[] bytes) {
    // The reader itself would refuse Latin-1 in a comment, so it reads no character.
    try (var reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
      var _ = reader.read(new char[0]);
      return reader.getEncoding();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
