package dev.starling.chaos.bgp.router;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.netns.Priority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A Linux router that runs BIRD or FRR in a namespace. It forwards both families, and spreads flows
 * over equal paths by their ports. The caller gives the namespace its cards and addresses.
 */
public abstract sealed class Router implements AutoCloseable permits BirdRouter, FrrRouter {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final List<String> SWITCHES =
      List.of(
          "ipv4/ip_forward",
          "ipv6/conf/all/forwarding",
          "ipv4/fib_multipath_hash_policy",
          "ipv6/fib_multipath_hash_policy");

  private final Namespace namespace;
  private final Path folder;
  private final KernelTable table;
  private final List<Process> daemons = new CopyOnWriteArrayList<>();

  Router(Namespace namespace, Path folder) {
    this.namespace = namespace;
    this.folder = folder;
    namespace.call(
        () -> {
          Files.createDirectories(folder);
          for (String name : SWITCHES) {
            Files.writeString(Path.of("/proc/sys/net", name), "1");
          }
          return folder;
        });
    table = new KernelTable(namespace);
  }

  /** Returns a router with BIRD 2 that forwards, but runs no daemon before {@link #configure}. */
  public static Router bird(Namespace namespace, Path folder) {
    return new BirdRouter(namespace, folder);
  }

  /** The same with FRR. The user {@code frr} must be able to reach {@code folder}. */
  public static Router frr(Namespace namespace, Path folder) {
    return new FrrRouter(namespace, folder);
  }

  /** Returns whether BIRD and FRR are installed. */
  public static boolean isInstalled() {
    return Files.isExecutable(BirdRouter.PROGRAM) && Files.isDirectory(FrrRouter.PROGRAMS);
  }

  /** Starts the daemons, or reconfigures them. BIRD keeps the sessions that do not change. */
  public final void configure(RouterSetup setup) {
    configure(text(setup));
  }

  /** The same with a whole configuration in the daemon's own language. */
  public abstract void configure(String text);

  /** Returns all announcements of {@code prefix}, also those that lose against others. */
  public abstract List<BgpPath> paths(String prefix);

  /** Returns whether the session with the neighbor at {@code address} is established. */
  public abstract boolean isEstablished(String address);

  /** Returns how often that session was established. Each reset adds one when it is over. */
  public abstract int timesEstablished(String address);

  /** Returns whether the BFD session with {@code address} is up. */
  public abstract boolean isBfdUp(String address);

  /** Runs a command of {@code birdc} or {@code vtysh}, and returns its output. */
  public abstract String ask(String command);

  abstract String text(RouterSetup setup);

  /** Returns the routes that the router forwards by. */
  public final KernelTable table() {
    return table;
  }

  /** Returns the router's namespace. */
  public final Namespace namespace() {
    return namespace;
  }

  /** Returns the file with the daemons' output. */
  public final Path log() {
    return file("log");
  }

  /** Ends the daemons, which remove their routes. {@link #configure} starts them again. */
  public final void stop() {
    for (Process daemon : daemons.reversed()) {
      daemon.destroy();
      if (!Patience.within(LIMIT, () -> !daemon.isAlive())) {
        daemon.destroyForcibly();
      }
    }
    daemons.clear();
  }

  /** Stops reading the table, and leaves the daemons running. */
  public final void detach() {
    daemons.clear();
    table.close();
  }

  @Override
  public final void close() {
    daemons.forEach(Process::destroyForcibly);
    detach();
  }

  final boolean isRunning() {
    return !daemons.isEmpty();
  }

  final Path file(String name) {
    return folder.resolve(name);
  }

  final Path write(String name, String text) {
    try {
      return Files.writeString(file(name), text);
    } catch (IOException e) {
      throw new LabException("cannot write " + file(name), e);
    }
  }

  final void giveFolderTo(String user) {
    Command.run(List.of("chown", user, folder.toString()));
  }

  final String readLog() {
    try {
      return Files.readString(log());
    } catch (IOException e) {
      throw new LabException("cannot read " + log(), e);
    }
  }

  /** Starts a daemon, and waits until it has made its control socket. */
  final void launch(List<String> command, Path socket) {
    List<String> words = new ArrayList<>(Priority.newSession());
    words.addAll(namespace.command(command));
    try {
      Files.deleteIfExists(socket);
      Process daemon =
          new ProcessBuilder(words)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
              .start();
      daemons.add(daemon);
      Patience.within(LIMIT, () -> Files.exists(socket) || !daemon.isAlive());
      if (!daemon.isAlive() || !Files.exists(socket)) {
        throw new LabException(command.getFirst() + " did not start:\n" + readLog());
      }
    } catch (IOException e) {
      throw new LabException("cannot start " + command.getFirst(), e);
    }
  }
}
