package dev.starling.speaker.config;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes the settings file and the key file, in each encoding of YAML 1.2, section 5.2. */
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

  /** The encoding by the byte order mark, or else by the zero bytes of an ASCII first character. */
  static Charset of(byte[] bytes) {
    int first = at(bytes, 0);
    int second = at(bytes, 1);
    if (first == 0 && second == 0) {
      return StandardCharsets.UTF_32BE;
    }
    if (first == 0 || (first == 0xfe && second == 0xff)) {
      return StandardCharsets.UTF_16BE;
    }
    if (second == 0 || (first == 0xff && second == 0xfe)) {
      boolean wide = at(bytes, 2) == 0 && at(bytes, 3) == 0;
      return wide ? StandardCharsets.UTF_32LE : StandardCharsets.UTF_16LE;
    }
    return StandardCharsets.UTF_8;
  }

  private static int at(byte[] bytes, int index) {
    return index < bytes.length ? bytes[index] & 0xff : -1;
  }
}
