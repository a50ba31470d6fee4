package dev.starling.settings.host;

import static java.nio.file.attribute.PosixFilePermission.GROUP_WRITE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;

import dev.starling.membership.ShellWords;
import dev.starling.settings.config.ServiceSettings;
import dev.starling.settings.config.SpeakerSettings;
import dev.starling.settings.config.bgp.PeerEntry;
import dev.starling.settings.config.health.Check;
import dev.starling.settings.config.health.CheckProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A file with a secret that the settings name, and who else has access to it. Its group may read
 * it, because a speaker without root gets its files that way.
 */
public record SecretFile(Kind kind, Path path) {
  /** What the file holds. */
  public enum Kind {
    KEY("keyFile", "the key"),
    PASSWORD("passwordFile", "the password"),
    WEBHOOK("webhookFile", "the webhook's URL"),
    CLIENT_KEY("checks[].keyFile", "the client key");

    private final String setting;
    private final String secret;

    Kind(String setting, String secret) {
      this.setting = setting;
      this.secret = secret;
    }

    public String setting() {
      return setting;
    }
  }

  /** Returns the files that this node reads for the settings in the file {@code settings}. */
  public static List<SecretFile> namedBy(Path settings, SpeakerSettings config) {
    Set<SecretFile> files = new LinkedHashSet<>();
    add(files, Kind.KEY, settings, config.keyFile());
    for (PeerEntry peer : config.bgpSection().peersOf(config.node())) {
      add(files, Kind.PASSWORD, settings, peer.passwordFile());
    }
    for (ServiceSettings service : config.services()) {
      add(files, Kind.WEBHOOK, settings, service.hooks().webhookFile());
      for (Check check : service.checks()) {
        CheckProbe.Tls tls =
            check.test().probe() instanceof CheckProbe.Http http ? http.tls() : null;
        if (tls != null) {
          add(files, Kind.CLIENT_KEY, settings, tls.keyFile());
        }
      }
    }
    return List.copyOf(files);
  }

  private static void add(Set<SecretFile> files, Kind kind, Path settings, @Nullable String name) {
    try {
      if (name != null) {
        files.add(new SecretFile(kind, SettingsFiles.keyFile(settings, name)));
      }
    } catch (InvalidPathException _) {
      // The reader of that file reports it.
    }
  }

  /** Returns whether the file's own mode lets others read or change it, or its group change it. */
  public boolean isExposed() {
    // The kubelet keeps the files of a Secret behind the link ..data, where only the Pod sees them.
    return Files.isRegularFile(path)
        && hasAny(path, Set.of(OTHERS_READ, OTHERS_WRITE, GROUP_WRITE))
        && !Files.isSymbolicLink(path.resolveSibling("..data"));
  }

  /** Returns whether every local user can reach the file, and read or change it. */
  public boolean isOpenToAll() {
    if (!isExposed() || !hasAny(path, Set.of(OTHERS_READ, OTHERS_WRITE))) {
      return false;
    }
    try {
      for (Path at = path.toRealPath().getParent(); at != null; at = at.getParent()) {
        if (!hasAny(at, Set.of(OTHERS_EXECUTE))) {
          return false;
        }
      }
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean hasAny(Path path, Set<PosixFilePermission> permissions) {
    try {
      return !Collections.disjoint(Files.getPosixFilePermissions(path), permissions);
    } catch (IOException _) {
      // The file is gone, which its reader reports.
      return false;
    }
  }

  /** Runs the equivalent of {@link #command}. */
  public void makePrivate() throws IOException {
    Set<PosixFilePermission> mode = Files.getPosixFilePermissions(path);
    mode.removeAll(Set.of(GROUP_WRITE, OTHERS_READ, OTHERS_WRITE, OTHERS_EXECUTE));
    Files.setPosixFilePermissions(path, mode);
  }

  /** Returns the command that makes the file private. */
  public String command() {
    return "chmod g-w,o= " + ShellWords.word(path.toString());
  }

  /**
   * Describes an exposed file, with the remedy. The package's postinst finds the key by this text.
   */
  public String advice() {
    return "other users can read or change " + kind.secret + "; run 'chmod g-w,o= " + path + "'";
  }
}
