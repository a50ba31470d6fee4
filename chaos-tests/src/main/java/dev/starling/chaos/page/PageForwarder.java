package dev.starling.chaos.page;

import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import dev.starling.chaos.netns.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Forwards a port on the host's loopback to the first speaker of a lab that accepts the connection.
 * It runs in a process of its own, which outlives {@code bin/lab} and ends with the namespaces.
 */
public final class PageForwarder {
  static final InetSocketAddress SPEAKER =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 7473);

  private static final int CONNECTIONS_MAX = 64;
  private static final int CONNECT_MILLIS = 500;
  private static final int IDLE_MILLIS = 60_000;
  private static final int POLL_MILLIS = 500;
  private static final Duration START_LIMIT = Duration.ofSeconds(20);

  /** A forwarder that listens. */
  public record Running(URI address, ProcessHandle process) {}

  private final List<Namespace> nodes;
  private final Semaphore slots = new Semaphore(CONNECTIONS_MAX);

  private PageForwarder(List<Namespace> nodes) {
    this.nodes = nodes;
  }

  /** Starts a forwarder, and returns the lines that tell the user its address or its failure. */
  public static String offer(List<Namespace> nodes) {
    try {
      return "\nThe status page, for a browser on this machine:\n  " + start(nodes).address();
    } catch (LabException e) {
      return "\nThe status page has no address on this machine: " + e.getMessage();
    }
  }

  /** Starts a forwarder on a free port. It tries {@code nodes} in their order. */
  public static Running start(List<Namespace> nodes) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "setsid",
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-XX:TieredStopAtLevel=1",
                "-Xmx32m",
                PageForwarder.class.getName()));
    nodes.forEach(node -> words.add(node.name()));
    ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    // The JVM would print these options before the address.
    builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"));
    try {
      Process process = builder.start();
      Patience.within(START_LIMIT, () -> hasPrinted(process));
      String line =
          hasPrinted(process) ? process.inputReader(StandardCharsets.UTF_8).readLine() : null;
      if (line == null || !line.startsWith("http://")) {
        process.destroyForcibly();
        throw new LabException("the forwarder did not start" + (line == null ? "" : ": " + line));
      }
      return new Running(URI.create(line), process.toHandle());
    } catch (IOException e) {
      throw new LabException("cannot start the forwarder", e);
    }
  }

  private static boolean hasPrinted(Process process) {
    try {
      return !process.isAlive() || process.getInputStream().available() > 0;
    } catch (IOException _) {
      return true;
    }
  }

  /** Prints the address, and forwards while one of the named namespaces exists. */
  public static void main(String[] namespaces) throws IOException {
    try (ServerSocket server = new ServerSocket(0, CONNECTIONS_MAX, SPEAKER.getAddress())) {
      System.out.println("http://127.0.0.1:" + server.getLocalPort() + "/");
      new PageForwarder(Stream.of(namespaces).map(Namespace::new).toList()).serve(server);
    }
  }

  private void serve(ServerSocket server) throws IOException {
    server.setSoTimeout(POLL_MILLIS);
    while (nodes.stream().anyMatch(Namespace::exists)) {
      try {
        Socket browser = server.accept();
        if (slots.tryAcquire()) {
          Thread.ofVirtual().start(() -> forward(browser));
        } else {
          browser.close();
        }
      } catch (SocketTimeoutException _) {
        // Time to look for the namespaces again.
      }
    }
  }

  private void forward(Socket browser) {
    try (browser;
        Socket speaker = connect()) {
      browser.setTcpNoDelay(true);
      speaker.setTcpNoDelay(true);
      speaker.setSoTimeout(IDLE_MILLIS);
      Thread.ofVirtual().start(() -> copy(browser, speaker));
      copy(speaker, browser);
    } catch (IOException _) {
      // The browser sees a closed connection, and the page marks its data as stale.
    } finally {
      slots.release();
    }
  }

  private Socket connect() throws IOException {
    return nodes.stream()
        .flatMap(node -> connect(node).stream())
        .findFirst()
        .orElseThrow(() -> new IOException("no speaker accepts a connection"));
  }

  private static Optional<Socket> connect(Namespace node) {
    try {
      return Optional.of(
          node.call(
              () -> {
                Socket socket = new Socket();
                // A failed connect closes the socket.
                socket.connect(SPEAKER, CONNECT_MILLIS);
                return socket;
              }));
    } catch (LabException _) {
      return Optional.empty();
    }
  }

  private static void copy(Socket from, Socket to) {
    try {
      from.getInputStream().transferTo(to.getOutputStream());
      to.shutdownOutput();
    } catch (IOException _) {
      // One side is gone; the end of the other direction closes both.
    }
  }
}
