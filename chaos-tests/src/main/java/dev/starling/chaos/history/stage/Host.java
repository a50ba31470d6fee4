package dev.starling.chaos.history.stage;

import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import dev.starling.chaos.nodes.Pages;
import dev.starling.chaos.nodes.Speaker;
import dev.starling.chaos.nodes.SpeakerFiles;
import dev.starling.chaos.observe.TcpServer;
import dev.starling.histories.script.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.MissingNode;

/** One host: its applications, and its speaker with the environment of the packaged unit. */
final class Host implements AutoCloseable {
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final Duration SETTLE_LIMIT = Duration.ofSeconds(45);
  private static final Duration UNDRAIN_LIMIT = Duration.ofSeconds(20);

  private final String name;
  private final Namespace namespace;
  private final Path launcher;
  private final Path state;
  private final Path control;
  private final Map<Service, TcpServer> servers = new EnumMap<>(Service.class);
  private final Speaker speaker;

  /** Starts the applications and the speaker. */
  Host(String name, Namespace namespace, Path launcher, SpeakerFiles files) {
    this.name = name;
    this.namespace = namespace;
    this.launcher = launcher;
    this.state = privateFolder(files.scratch(name).resolveSibling("state"));
    this.control = privateFolder(files.scratch(name).resolveSibling("control"));
    for (Service service : Service.values()) {
      servers.put(service, TcpServer.echoing(namespace, name, service.port()));
    }
    Map<String, String> environment =
        Map.of(
            "STARLING_RESTART_GRACE", "30s",
            "STARLING_STATE_DIR", state.toString(),
            "STARLING_CONTROL_DIR", control.toString());
    this.speaker = new Speaker(name, namespace, launcher, files, environment);
  }

  Speaker speaker() {
    return speaker;
  }

  TcpServer server(Service service) {
    return Objects.requireNonNull(servers.get(service));
  }

  void startServers() {
    servers.values().forEach(TcpServer::restart);
  }

  /** Waits until a new speaker has settled. One that never does is not calm. */
  void awaitSettled() {
    Patience.within(
        SETTLE_LIMIT,
        () -> {
          speaker.checkAlive();
          return Pages.get(namespace, "/readyz").startsWith("ok");
        });
  }

  /** Ends the applications, and removes what a speaker leaves that does not outlast a reboot. */
  void forgetAsInAReboot() {
    servers.values().forEach(TcpServer::close);
    nft("flush ruleset\n");
    namespace.ip("addr flush dev lo scope global\nneigh flush all\n");
    try (Stream<Path> sockets = Files.list(control)) {
      for (Path file : sockets.toList()) {
        Files.delete(file);
      }
      // The speaker ignores this file after a reboot, but a namespace keeps its boot id.
      Files.deleteIfExists(state.resolve("restart-lab"));
    } catch (IOException e) {
      throw new LabException("cannot clear the folders of " + name, e);
    }
  }

  void nft(String rules) {
    Command.run(namespace.command(List.of("nft", "-f", "-")), rules);
  }

  /** Runs {@code starling drain}, which refuses if no other host can take over. */
  void drain() {
    operate("drain", "5s");
  }

  void undrain() {
    Patience.await(
        "the end of the drain of " + name,
        UNDRAIN_LIMIT,
        () -> {
          operate("undrain", "1s");
          return !Files.exists(state.resolve("drain-lab"));
        },
        () -> speaker.log().lastLines());
  }

  /** What this host says of the cluster, unless it says that it is healthy. */
  Optional<String> complaint() {
    JsonNode verdict;
    try {
      verdict = MAPPER.readTree(Pages.get(namespace, "/api/cluster")).path("verdict");
    } catch (JacksonException _) {
      verdict = MissingNode.getInstance();
    }
    String level = verdict.path("level").asString("nothing");
    String summary = verdict.path("summary").asString("its HTTP port gives no verdict");
    return level.equals("healthy")
        ? Optional.empty()
        : Optional.of(level + ": " + summary + " " + verdict.findValuesAsString("cause"));
  }

  /** How the speaker has failed by itself, if it has. */
  Optional<String> crash() {
    try {
      speaker.checkAlive();
    } catch (LabException ended) {
      return Optional.ofNullable(ended.getMessage());
    }
    return speaker.log().strangeLines().stream().findFirst().map(line -> name + " printed " + line);
  }

  @Override
  public void close() {
    speaker.retire();
    servers.values().forEach(TcpServer::close);
  }

  private void operate(String command, String timeout) {
    List<String> words =
        List.of(
            launcher.toString(),
            command,
            "--timeout",
            timeout,
            "--control-dir",
            control.toString());
    try {
      Command.run(namespace.command(words));
    } catch (LabException _) {
      // Both commands may refuse or time out during another fault. The judge sees the result.
    }
  }

  private static Path privateFolder(Path folder) {
    try {
      return Files.createDirectory(
          folder,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } catch (IOException e) {
      throw new LabException("cannot make " + folder, e);
    }
  }
}
