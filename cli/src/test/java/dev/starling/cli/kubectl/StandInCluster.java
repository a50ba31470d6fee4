package dev.starling.cli.kubectl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A script in the place of kubectl, and an HTTP server in the place of the speakers. */
final class StandInCluster implements AutoCloseable {
  private static final String SCRIPT =
      """
      #!/bin/bash
      cd "${0%/*}"
      echo $$ >>pids
      echo "$*" >>calls
      . ./rules
      case "$*" in
        *"get pods"*) cat pods ;;
        *port-forward*) echo "Forwarding from 127.0.0.1:PORT -> 7473"; exec sleep 60 ;;
      esac
      """;
  private static final String POD =
      """
      {"metadata": {"namespace": "NAMESPACE", "name": "speaker-NODE"},
       "spec": {"nodeName": "NODE", "volumes": [{"name": "config", "configMap": {"name": "c"}}],
        "containers": [
         {"name": "frr", "ports": [{"name": "pages", "containerPort": 1}]},
         {"name": "speaker", "ports": [{"name": "pages", "containerPort": 7474}],
          "env": [{"name": "PROXY", "value": "s3cr"}]}]},
       "status": {"phase": "PHASE", "conditions": [{"type": "Ready", "status": "READY"}],
        "containerStatuses": [{"name": "speaker", "restartCount": 1, "lastState":
          {"terminated": {"reason": "OOMKilled", "exitCode": 137, "message": "s3cr"}}}]}}
      """;

  final Map<String, String> routes = new ConcurrentHashMap<>(Map.of("/healthz", "ok"));
  final List<String> requests = new CopyOnWriteArrayList<>();
  private final List<String> pods = new ArrayList<>();
  private final Path folder;
  private final HttpServer server;

  StandInCluster(Path folder) throws IOException {
    this.folder = folder;
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          requests.add(exchange.getRequestURI().toString());
          String body = routes.get(exchange.getRequestURI().getPath());
          exchange.sendResponseHeaders(body == null ? 404 : 200, 0);
          exchange.getResponseBody().write(String.valueOf(body).getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    Files.writeString(kubectl(), SCRIPT.replace("PORT", String.valueOf(port())));
    Files.setPosixFilePermissions(kubectl(), PosixFilePermissions.fromString("rwx------"));
    for (String file : List.of("rules", "calls", "pids")) {
      Files.createFile(folder.resolve(file));
    }
    writePods();
  }

  Path kubectl() {
    return folder.resolve("kubectl");
  }

  int port() {
    return server.getAddress().getPort();
  }

  void pod(String namespace, String node, String phase, boolean ready) throws IOException {
    pods.add(
        POD.replace("NAMESPACE", namespace)
            .replace("NODE", node)
            .replace("PHASE", phase)
            .replace("READY", ready ? "True" : "False"));
    writePods();
  }

  void ready(String... nodes) throws IOException {
    for (String node : nodes) {
      pod("lb", node, "Running", true);
    }
  }

  /** Runs the commands in place of a call whose arguments match the regular expression. */
  void when(String pattern, String commands) throws IOException {
    String rule = "p='%s'; if [[ $* =~ $p ]]; then %s; exit; fi%n".formatted(pattern, commands);
    Files.writeString(folder.resolve("rules"), rule, StandardOpenOption.APPEND);
  }

  void forbid(String pattern) throws IOException {
    when(pattern, "echo 'error: x is forbidden: User \"ann\" cannot do that' >&2; false");
  }

  List<String> calls() throws IOException {
    return Files.readAllLines(folder.resolve("calls"));
  }

  List<ProcessHandle> running() throws IOException {
    return Files.readAllLines(folder.resolve("pids")).stream()
        .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
        .toList();
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private void writePods() throws IOException {
    Files.writeString(folder.resolve("pods"), "{\"items\": [" + String.join(",", pods) + "]}");
  }
}
