package dev.starling.settings.config.bgp;

import dev.starling.frr.model.Password;
import dev.starling.settings.config.Encodings;
import dev.starling.settings.config.yaml.Faults;
import org.jspecify.annotations.Nullable;

/**
 * The content of a peer's {@code passwordFile}.
 *
 * @param password null if the file has none that is usable
 * @param fault the cause and the remedy; empty if there is a password
 */
public record PasswordFile(@Nullable Password password, String fault, boolean readable) {
  /** More of a file is not read. */
  public static final int BYTES_MAX = 4_096;

  /** Reads one line. Line breaks at its end do not count. */
  public static PasswordFile of(String name, byte[] content) {
    String text = Encodings.decode(content).replaceFirst("(?<![\\r\\n])[\\r\\n]++\\z", "");
    String problem;
    if (text.isEmpty()) {
      problem = "it is empty";
    } else if (text.contains("\n")) {
      problem = "it has several lines";
    } else {
      try {
        return new PasswordFile(new Password(text), "", /* readable= */ true);
      } catch (IllegalArgumentException e) {
        problem = String.valueOf(e.getMessage());
      }
    }
    String remedy = "write only the password into it: 1 to 80 ASCII characters without a space";
    return new PasswordFile(
        null, Faults.shown(name) + ": " + problem + "; " + remedy, /* readable= */ true);
  }

  /** A name that does not look like a path is not shown, since it may be the password itself. */
  public static PasswordFile unreadable(String name, String why) {
    String shown = name.matches("\\.{0,2}/.*") ? Faults.shown(name) + " " : "";
    String remedy =
        "give a file that holds the password; a relative path starts at the folder of the settings";
    return new PasswordFile(
        null, shown + "cannot be read: " + why + "; " + remedy, /* readable= */ false);
  }

  /** Returns the fault, with the setting that names the file. */
  public String faultOf(PeerEntry peer) {
    return peer.path() + "." + BgpTable.PASSWORD_FILE.name() + ": " + fault;
  }
}
