package dev.starling.settings.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The user that a program runs as.
 *
 * @param group a name or a number
 * @param listed whether /etc/passwd has the user
 * @param ownGroup whether {@code group} is the user's primary group
 */
public record Account(
    String name, String uid, String group, String home, boolean listed, boolean ownGroup) {
  private static final int PASSWD_FIELDS = 7;

  /** Looks up {@code user} or {@code user:group}. */
  public static Account of(String text) throws IOException {
    int colon = text.indexOf(':');
    String user = colon < 0 ? text : text.substring(0, colon);
    String group = colon < 0 ? null : text.substring(colon + 1);
    String[] entry;
    try (Stream<String> lines = Files.lines(Path.of("/etc/passwd"), StandardCharsets.ISO_8859_1)) {
      entry =
          lines
              .map(line -> line.split(":", -1))
              .filter(fields -> fields.length == PASSWD_FIELDS)
              .filter(fields -> fields[0].equals(user) || fields[2].equals(user))
              .findFirst()
              .orElse(null);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    if (entry != null) {
      boolean own = group == null || group.equals(entry[0]) || group.equals(entry[3]);
      return new Account(
          entry[0], entry[2], group == null ? entry[3] : group, entry[5], /* listed= */ true, own);
    }
    if (group == null) {
      throw new IOException(
          "the user " + user + " is not in /etc/passwd; add it, or give user:group");
    }
    return new Account(user, user, group, "/", /* listed= */ false, /* ownGroup= */ false);
  }

  /** Returns the effective user id of this process. */
  public static int currentUid() throws IOException {
    try (Stream<String> lines =
        Files.lines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1)) {
      String ids = lines.filter(line -> line.startsWith("Uid:")).findFirst().orElseThrow();
      return Integer.parseUnsignedInt(ids.split("\t", -1)[2]);
    }
  }

  /** Returns whether the speaker already runs as this user. */
  boolean isCurrent() throws IOException {
    return ownGroup && uid.equals(Integer.toUnsignedString(currentUid()));
  }
}
