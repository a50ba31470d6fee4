package dev.starling.cli.doctor.survey;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the text files of {@code /proc} and {@code /sys}. A file that is missing is empty. */
final class KernelFiles {
  private static final int BYTES_MAX = 256 * 1024;

  private KernelFiles() {}

  /** A sysctl ends after the first read, however short that is, so the stream is buffered. */
  static String text(Path file) {
    try (var in = new BufferedInputStream(Files.newInputStream(file))) {
      return new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8).strip();
    } catch (IOException _) {
      return "";
    }
  }

  /** Returns the word after the first line that starts with {@code key} and white space. */
  static String field(Path file, String key) {
    return group(text(file), "(?m)^" + Pattern.quote(key) + "\\s+(\\S+)");
  }

  /** Returns the first group of the first match; empty if there is none. */
  static String group(String text, String regex) {
    Matcher matcher = Pattern.compile(regex).matcher(text);
    return matcher.find() ? matcher.group(1) : "";
  }

  /** Returns the decimal number at the start of the text, or -1. */
  static long number(String text) {
    String digits = group(text, "^([0-9]{1,18})\\b");
    return digits.isEmpty() ? -1 : Long.parseLong(digits);
  }
}
