package dev.starling.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host whose name server does not answer, and one that has no address at all. */
@Tag("hosts")
@Tag("long")
class NamelessHostIT {
  private static final String ADDRESS = "127.0.78.53";

  /** The resolver would wait for a minute. */
  private static final String RESOLVER = "nameserver " + ADDRESS + "\noptions timeout:30\n";

  private static final Duration LIMIT = Duration.ofSeconds(25);

  @TempDir private Path folder;

  @Test
  void itsSpeakerStartsWithoutAQuery() throws IOException {
    Path launcher = Needs.lab().resolve("bin/starling");
    try (DatagramSocket mute =
        new DatagramSocket(new InetSocketAddress(InetAddress.ofLiteral(ADDRESS), 53))) {
      Process speaker = start(launcher, "-u");
      try {
        await("the speaker joins").atMost(LIMIT).until(() -> log().contains("joined"));
        mute.setSoTimeout(100);
        assertThatExceptionOfType(SocketTimeoutException.class)
            .as("the wait for a query")
            .isThrownBy(() -> mute.receive(new DatagramPacket(new byte[512], 512)));
      } finally {
        speaker.destroyForcibly();
      }
    }
  }

  @Test
  void withoutAnyAddressTheSpeakerNamesTheCause() throws IOException, InterruptedException {
    Process speaker = start(Needs.lab().resolve("bin/starling"), "-un");
    try {
      assertThat(speaker.waitFor(LIMIT)).isTrue();
      assertThat(speaker.exitValue()).isOne();
      assertThat(log()).contains("ip link set lo up").doesNotContain("\tat ");
    } finally {
      speaker.destroyForcibly();
    }
  }

  private String log() throws IOException {
    return Files.readString(folder.resolve("log"), UTF_8);
  }

  private Process start(Path launcher, String unshareOptions) throws IOException {
    Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
    Files.writeString(folder.resolve("resolv.conf"), RESOLVER);
    Files.writeString(folder.resolve("nsswitch.conf"), "hosts: files dns\n");
    Path config = folder.resolve("starling.yaml");
    Files.writeString(
        config,
        """
        node: n1
        bind: %1$s
        http: {address: %1$s, port: 7473}
        keyFile: %2$s
        oneNodeCluster: true
        """
            .formatted(ADDRESS, folder.resolve("key")));
    String script =
        """
        set -eu
        hostname nameless
        cd %s
        for file in hosts resolv.conf nsswitch.conf; do mount --bind $file /etc/$file; done
        (umask 077; "$0" keygen >key)
        exec "$0" speaker --config %s
        """
            .formatted(folder, config);
    ProcessBuilder builder =
        new ProcessBuilder(
                "unshare", "--mount", unshareOptions, "bash", "-c", script, launcher.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    return builder.start();
  }
}
