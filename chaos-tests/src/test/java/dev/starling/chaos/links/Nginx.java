package dev.starling.chaos.links;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.chaos.Lab;
import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.Command;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** An nginx on each node, which serves one large file and ends with the lab. */
final class Nginx {
  private static final Path PROGRAM = Path.of("/usr/sbin/nginx");
  private static final int LIMIT_MILLIS = 30_000;
  private static final String CONFIGURATION =
      """
      master_process off;
      user root;
      error_log nginx.log;
      pid nginx.pid;
      events {}
      http {
        access_log off;
        client_body_temp_path tmp;
        proxy_temp_path tmp;
        fastcgi_temp_path tmp;
        uwsgi_temp_path tmp;
        scgi_temp_path tmp;
        server { listen 80; listen [::]:80; root .; }
      }
      """;

  private final byte[] content = new byte[16 << 20];
  private final Namespace client;

  Nginx(Lab lab) throws IOException {
    Needs.need(Files.isExecutable(PROGRAM), "nginx is missing; bin/setup --chaos installs it");
    client = lab.network().client();
    new SplittableRandom(1).nextBytes(content);
    for (String node : lab.plan().nodes()) {
      Path folder = lab.files().scratch(node);
      if (Files.exists(folder.resolve("nginx.pid"))) {
        // An earlier class of a shared lab has started it.
        continue;
      }
      Files.write(folder.resolve("large"), content);
      Files.writeString(folder.resolve("nginx.conf"), CONFIGURATION);
      Command.run(
          lab.network()
              .node(node)
              .command(
                  List.of(
                      PROGRAM.toString(),
                      "-p",
                      folder.toString(),
                      "-c",
                      "nginx.conf",
                      "-e",
                      "nginx.log")));
    }
  }

  Download download(String ip) throws IOException {
    return new Download(ip);
  }

  /** A download that would take more than two minutes. */
  final class Download implements AutoCloseable {
    private final Socket socket = client.call(() -> SocketChannel.open().socket());
    private final FutureTask<byte[]> response = new FutureTask<>(this::read);
    private volatile boolean slow = true;

    private Download(String ip) throws IOException {
      // A small window keeps acknowledgements flowing.
      socket.setReceiveBufferSize(16 << 10);
      socket.setSoTimeout(LIMIT_MILLIS);
      socket.connect(new InetSocketAddress(ip, 80), LIMIT_MILLIS);
      socket
          .getOutputStream()
          .write("GET /large HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
      Thread.ofPlatform().name("download").daemon().start(response);
    }

    private byte[] read() throws IOException {
      var bytes = new ByteArrayOutputStream();
      while (slow) {
        bytes.write(socket.getInputStream().readNBytes(2 << 10));
        Patience.pause(20);
      }
      assertThat(socket.getInputStream().transferTo(bytes)).as("bytes left to load").isPositive();
      return bytes.toByteArray();
    }

    /** Loads the rest at full speed, and compares every byte. */
    void assertCompletes() throws ExecutionException, InterruptedException, TimeoutException {
      slow = false;
      byte[] all = response.get(LIMIT_MILLIS, TimeUnit.MILLISECONDS);
      byte[] body = Arrays.copyOfRange(all, Math.max(0, all.length - content.length), all.length);
      assertThat(Arrays.mismatch(body, content)).as("the first wrong byte").isEqualTo(-1);
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
