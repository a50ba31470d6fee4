package dev.starling.settings.host;

import dev.starling.settings.config.health.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds a program's file, and builds the command line that runs it as the wanted user. */
public final class CommandLines {
  public static final String PATH =
      Objects.requireNonNullElse(
          System.getenv("PATH"), "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");

  private static final List<String> FOLDERS =
      Pattern.compile(":").splitAsStream(PATH).filter(folder -> folder.startsWith("/")).toList();

  private static final int SHEBANG_BYTES = 256;
  private static final Pattern SHEBANG = Pattern.compile("#![ \\t]*(/[!-~]+)\\s");
  private static final String IN_IMAGE =
      "; the container has no shell and none of the host's programs, so use a tcp, http or dns"
          + " check, mount a static program, or install the package";

  private CommandLines() {}

  /** Returns the command line, or throws why the program cannot run. */
  public static List<String> of(Program program) throws IOException {
    List<String> line = new ArrayList<>();
    String user = program.user();
    Account account = user == null ? null : Account.of(user);
    if (account != null && !account.isCurrent()) {
      if (Account.currentUid() != 0) {
        throw new IOException("only a speaker that runs as root can change to the user " + user);
      }
      // setpriv, of util-linux, replaces itself with the program and uses no PAM session.
      line.add(find("setpriv").toString());
      line.addAll(List.of("--reuid=" + account.uid(), "--regid=" + account.group()));
      line.addAll(List.of(account.listed() ? "--init-groups" : "--clear-groups", "--"));
    }
    line.add(find(program.file()).toString());
    line.addAll(program.argv().subList(1, program.argv().size()));
    return line;
  }

  /** Returns the variables that describe the program's user, if it has one. */
  public static Map<String, String> variablesOf(Program program) throws IOException {
    String user = program.user();
    if (user == null) {
      return Map.of();
    }
    Account account = Account.of(user);
    return Map.of("USER", account.name(), "LOGNAME", account.name(), "HOME", account.home());
  }

  /** Returns the executable file of an absolute path, or of a name on {@code PATH}. */
  public static Path find(String name) throws IOException {
    try {
      Path file = name.startsWith("/") ? executable(Path.of(name)) : search(name);
      requireInterpreter(file);
      return file;
    } catch (InvalidPathException e) {
      throw new IOException(name + " is not a valid path in this locale; set LANG=C.UTF-8", e);
    }
  }

  private static Path search(String name) throws IOException {
    return FOLDERS.stream()
        .map(folder -> Path.of(folder, name))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst()
        .orElseThrow(() -> missing(name + " is not on PATH", "; install it, or give its path"));
  }

  /** The kernel would report the script itself as missing. */
  private static void requireInterpreter(Path file) throws IOException {
    String start;
    try (InputStream in = Files.newInputStream(file)) {
      start = new String(in.readNBytes(SHEBANG_BYTES), StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      // A binary program need not be readable.
      return;
    }
    Matcher shebang = SHEBANG.matcher(start);
    if (shebang.lookingAt() && Files.notExists(Path.of(shebang.group(1)))) {
      throw missing(file + " needs the interpreter " + shebang.group(1) + ", which is missing", "");
    }
  }

  private static IOException missing(String fault, String advice) {
    return new IOException(fault + (Files.exists(Path.of("/bin/sh")) ? advice : IN_IMAGE));
  }

  private static Path executable(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      boolean spaces = file.toString().contains(" ");
      throw missing(
          file
              + (Files.exists(file)
                  ? " is not a file"
                  : " is missing or not accessible to this user"),
          spaces ? "; give each argument as an element of its own" : "");
    }
    if (!Files.isExecutable(file)) {
      throw new IOException(file + " is not executable; run chmod +x on it");
    }
    return file;
  }
}
