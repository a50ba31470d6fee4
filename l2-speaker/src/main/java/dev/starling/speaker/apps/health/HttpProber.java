package dev.starling.speaker.apps.health;

import dev.starling.core.health.CheckResult;
import dev.starling.core.health.PrivateText;
import dev.starling.settings.config.health.CheckProbe;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends a GET request and tests the status code. The JDK's client cannot set the Host header, and
 * keeps threads and connections of its own.
 */
final class HttpProber implements CheckProber {
  private static final int BUFFER_BYTES = 1_024;
  private static final int BODY_MAX = 65_536;
  private static final int BODY_WAIT_MILLIS = 20;

  /** The JVM loads its TLS code during the first handshake, which is not the server's delay. */
  private static final Duration FIRST_HANDSHAKE = Duration.ofSeconds(2);

  private final CheckProbe.Http probe;
  private final Dialer dialer;
  private final Duration timeout;
  private final boolean role;
  private final byte[] request;
  private final @Nullable TlsClient tls;
  private boolean warm;

  HttpProber(
      CheckProbe.Http probe, Dialer dialer, Duration timeout, Path settingsFile, boolean role) {
    this.role = role;
    this.probe = probe;
    this.dialer = dialer;
    this.timeout = timeout;
    String host = Objects.requireNonNullElse(probe.host(), dialer.endpoint().toString());
    // The prober reuses no connection, which would hide a server that refuses new clients.
    request =
        ("GET " + probe.target() + " HTTP/1.1\r\nHost: " + host + "\r\n")
            .concat("User-Agent: starling\r\nAccept: */*\r\nConnection: close\r\n\r\n")
            .getBytes(StandardCharsets.US_ASCII);
    String name = host.replaceFirst(":\\d+$", "").replaceAll("[\\[\\]]", "");
    tls = probe.tls() == null ? null : new TlsClient(probe.tls(), name, settingsFile);
  }

  @Override
  public CheckResult run() {
    if (tls == null) {
      return dialer.call(timeout, this::exchange);
    }
    TlsClient client = tls;
    try {
      client.refresh();
    } catch (IOException e) {
      return CheckResult.failed(new PrivateText("a TLS file is unusable", Dialer.message(e)));
    }
    return dialer.call(
        warm ? timeout : timeout.plus(FIRST_HANDSHAKE),
        socket -> {
          warm = true;
          Socket secure = client.wrap(socket);
          CheckResult result = exchange(secure);
          try {
            secure.close();
          } catch (IOException _) {
            // The status has arrived, and the server may have closed first.
          }
          return result;
        });
  }

  private CheckResult exchange(Socket socket) throws IOException {
    socket.setTcpNoDelay(true);
    socket.getOutputStream().write(request);
    InputStream in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
    int status = HttpStatusLine.read(in);
    skipBody(socket, in);
    if (probe.expected().stream().anyMatch(range -> range.contains(status))) {
      return CheckResult.PASSED;
    }
    if (role && status == HttpURLConnection.HTTP_UNAVAILABLE) {
      return CheckResult.REPLICA;
    }
    String expected =
        probe.expected().stream().map(Object::toString).collect(Collectors.joining(", "));
    return CheckResult.failed("HTTP status " + status + ", expected " + expected);
  }

  /** Unread bytes would turn the close into a reset, which servers log as an error. */
  private static void skipBody(Socket socket, InputStream in) {
    try {
      socket.setSoTimeout(BODY_WAIT_MILLIS);
      byte[] buffer = new byte[BUFFER_BYTES];
      int reads = BODY_MAX / BUFFER_BYTES;
      while (reads > 0 && in.read(buffer) >= 0) {
        reads--;
      }
    } catch (IOException _) {
      // Only the status counts.
    }
  }
}
