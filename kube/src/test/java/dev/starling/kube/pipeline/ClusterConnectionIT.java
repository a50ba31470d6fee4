package dev.starling.kube.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.kube.client.KubeAccess;
import dev.starling.kube.model.ObjectName;
import dev.starling.kube.write.rules.Conflict;
import dev.starling.kube.write.rules.Members;
import dev.starling.kube.write.rules.ServiceOwners;
import dev.starling.settings.Configs;
import dev.starling.settings.config.SpeakerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterConnectionIT {
  private final List<Throwable> broken = new ArrayList<>();
  @TempDir private Path folder;

  @AfterEach
  void end() {
    assertThat(broken).isEmpty();
  }

  @Test
  void whatComesAfterTheEndIsOfNoUse() throws IOException {
    ClusterConnection edge = edge();
    edge.close();
    edge.start();
    edge.owners(
        new Members(new TreeSet<>(List.of("n1")), true), new ServiceOwners(new TreeMap<>()));
    edge.conflict(
        new ObjectName("default", "web"), new Conflict("192.0.2.1", "eth0", "02:00:00:00:00:09"));
    edge.connect();
    assertThat(edge.status()).as("nothing has begun").isNull();
    edge.close();
  }

  @Test
  void whatHasBegunEndsAsAWhole() throws IOException {
    ClusterConnection edge = edge();
    edge.connect();
    assertThat(edge.status()).isNotNull();
    assertThat(edge.writerStatus()).isNotNull();
    edge.close();
  }

  private ClusterConnection edge() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("config"),
            """
            apiVersion: v1
            kind: Config
            clusters:
            - name: c
              cluster: {server: "https://127.0.0.1:1/"}
            users:
            - name: u
              user: {token: t}
            contexts:
            - name: x
              context: {cluster: c, user: u}
            current-context: x
            """);
    SpeakerSettings config =
        Configs.extended(
            """
            node: n1
            bind: 192.0.2.1
            keyFile: key
            kubernetes: {namespace: starling-system, autoRotate: 24h}
            """);
    return new ClusterConnection(
        "n1",
        Objects.requireNonNull(config.kubernetes()),
        new KubeAccess.Kubeconfig(file),
        null,
        new ClusterConnection.Listeners(_ -> {}, _ -> {}, () -> true, broken::add));
  }
}
