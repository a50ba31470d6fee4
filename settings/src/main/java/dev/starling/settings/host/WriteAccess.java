package dev.starling.settings.host;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.starling.membership.ShellWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds out whether a user other than root and this process's own can change a file. */
final class WriteAccess {
  private static final int GROUP_WRITE = 0b010_000;
  private static final int OTHER_WRITE = 0b010;
  private static final int STICKY = 1 << 9;
  private static final int LINKS_MAX = 40;

  private WriteAccess() {}

  /** Returns who else can write or replace {@code file}, with the remedy; null if no user can. */
  static @Nullable String ofOthers(Path file) throws IOException {
    int self = Account.currentUid();
    if (!Files.isRegularFile(file)) {
      // A pipe, such as /dev/stdin, has no folder.
      return ofEntry(file, self);
    }
    String fault = onTheWay(file.toAbsolutePath(), self);
    return fault != null ? fault : ofEntry(file.toRealPath(), self);
  }

  /** Like {@link #ofOthers}, for a file that is yet to be written. Tests the existing folders. */
  static @Nullable String ofFolders(Path file) throws IOException {
    Path entry = file.toAbsolutePath();
    while (entry.getParent() != null && Files.notExists(entry.getParent())) {
      entry = entry.getParent();
    }
    return onTheWay(entry, Account.currentUid());
  }

  /** Resolves the path as the kernel does, and tests each folder and link that it passes. */
  private static @Nullable String onTheWay(Path file, int self) throws IOException {
    Deque<Path> names = new ArrayDeque<>();
    file.forEach(names::add);
    Path root = Objects.requireNonNull(file.getRoot());
    Path folder = root;
    for (int links = 0; !names.isEmpty(); ) {
      Path entry = folder.resolve(names.pop()).normalize();
      boolean link = Files.isSymbolicLink(entry);
      String fault = ofEntry(folder, self);
      if (fault == null && link && (number(folder, "mode") & STICKY) != 0) {
        fault = ofOwner(entry, self, NOFOLLOW_LINKS);
      }
      if (fault != null && !isKubeletVolume(folder)) {
        return fault;
      }
      if (!link) {
        folder = entry;
      } else if (++links > LINKS_MAX) {
        throw new IOException("too many symbolic links");
      } else {
        Path target = Files.readSymbolicLink(entry);
        folder = target.isAbsolute() ? root : folder;
        for (int i = target.getNameCount() - 1; i >= 0; i--) {
          names.push(target.getName(i));
        }
      }
    }
    return null;
  }

  /**
   * The kubelet mounts a ConfigMap read-only, in a folder of mode 0777. A read-only mount alone
   * proves nothing: systemd's sandbox shows the speaker every folder that way.
   */
  private static boolean isKubeletVolume(Path folder) throws IOException {
    Path data = folder.resolve("..data");
    return !Files.isWritable(folder)
        && Files.isSymbolicLink(data)
        && number(data, "uid", NOFOLLOW_LINKS) == 0;
  }

  private static @Nullable String ofEntry(Path path, int self) throws IOException {
    String foreign = ofOwner(path, self);
    if (foreign != null) {
      return foreign;
    }
    int mode = number(path, "mode");
    // In a sticky folder, such as /tmp, only its owner can replace an entry.
    boolean sticky = (mode & STICKY) != 0 && Files.isDirectory(path);
    if (!sticky && (mode & (GROUP_WRITE | OTHER_WRITE)) != 0) {
      String who = (mode & OTHER_WRITE) != 0 ? "every user" : "its group";
      return path
          + " is writable by "
          + who
          + "; run chmod go-w "
          + ShellWords.word(path.toString());
    }
    return null;
  }

  private static @Nullable String ofOwner(Path path, int self, LinkOption... options)
      throws IOException {
    int owner = number(path, "uid", options);
    if (owner == 0 || owner == self) {
      return null;
    }
    String fault = path + " belongs to the user " + Files.getOwner(path, options).getName();
    if (Files.isDirectory(path, options) && !path.startsWith("/etc")) {
      // The folder may be a home, which its user must keep.
      return fault + "; move the file to a folder of root";
    }
    String flag = options.length == 0 ? "" : "-h ";
    return fault + "; run chown " + flag + "root " + ShellWords.word(path.toString());
  }

  private static int number(Path path, String attribute, LinkOption... options) throws IOException {
    return (Integer) Files.getAttribute(path, "unix:" + attribute, options);
  }
}
