package dev.starling.chaos.hosts;

import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A container with a real systemd and dpkg, without Java. It ends with its network namespace. */
final class SystemdHost {
  static final String UNPRIVILEGED = "UNPRIVILEGED";
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String PATH = "PATH=/usr/local/bin:/usr/sbin:/usr/bin";

  private final Shell shell;
  private final Process container;

  /**
   * Boots the host.
   *
   * @param shared appears as /mnt
   * @param hidden appears empty, as do /tmp and the project's folder
   */
  SystemdHost(Path home, Namespace network, Path folder, Path shared, Path hidden)
      throws IOException {
    this(home, network, folder, shared, hidden, Map.of());
  }

  /**
   * Boots with the {@code variables} that chaos-tests/systemd-host describes. {@link #UNPRIVILEGED}
   * selects chaos-tests/unprivileged-host instead.
   */
  SystemdHost(
      Path home,
      Namespace network,
      Path folder,
      Path shared,
      Path hidden,
      Map<String, String> variables)
      throws IOException {
    Files.createDirectories(folder);
    Files.deleteIfExists(folder.resolve("pid"));
    boolean unprivileged = variables.containsKey(UNPRIVILEGED);
    String script = unprivileged ? "unprivileged-host" : "systemd-host";
    ProcessBuilder builder =
        new ProcessBuilder(
                home.resolve("chaos-tests/" + script).toString(),
                network.name(),
                folder.toString(),
                shared.toString(),
                home.toString(),
                hidden.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile());
    builder.environment().putAll(variables);
    container = builder.start();
    Shell outside = Shell.in(folder);
    Patience.await(
        "the boot of " + network.name(),
        LIMIT,
        () -> outside.attempt("test -S /proc/$(cat pid)/root/run/systemd/private").code() == 0,
        () -> outside.attempt("cat log /proc/$(cat pid)/root/dev/console").output());
    List<String> enter = new ArrayList<>(List.of("nsenter", "--target", outside.run("cat pid")));
    if (unprivileged) {
      enter.add("--user");
    }
    enter.addAll(
        List.of("--mount", "--pid", "--net", "--uts", "--ipc", "/usr/bin/env", "-i", PATH));
    shell = new Shell(folder, enter);
    await("systemctl is-active multi-user.target");
  }

  /** Returns the host's root folder, as seen from outside. */
  Path root() {
    return Path.of("/proc", Shell.in(shell.folder()).run("cat pid"), "root");
  }

  /** Ends all of the host's processes at once. */
  void kill() {
    Shell.in(shell.folder()).run("kill -KILL $(cat pid)");
    awaitEnd();
  }

  void awaitEnd() {
    Patience.await(
        "the host's end", LIMIT.multipliedBy(2), () -> !container.isAlive(), this::journal);
  }

  Shell shell() {
    return shell;
  }

  String run(String script, Object... arguments) {
    return shell.run(script, arguments);
  }

  Shell.Result attempt(String script, Object... arguments) {
    return shell.attempt(script, arguments);
  }

  /** Waits until a script succeeds. */
  void await(String script) {
    Patience.await(script, LIMIT, () -> attempt(script).code() == 0, this::journal);
  }

  /** Returns a property of the speaker's unit. */
  String unit(String property) {
    return run("systemctl show --value --property=$1 starling", property);
  }

  String journal() {
    return attempt("journalctl --sync; journalctl --no-pager --output=cat --lines=300").output();
  }
}
