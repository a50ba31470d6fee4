package dev.starling.speaker.apps.health;

import dev.starling.core.health.CheckResult;
import dev.starling.core.health.PrivateText;
import dev.starling.election.ServiceIp;
import dev.starling.settings.config.health.CheckProbe.Endpoint;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Opens a new TCP connection for each run of a check, and classifies the failures. */
final class Dialer {
  private static final int ERROR_MAX = 300;

  private final List<InetAddress> addresses;
  private final Endpoint endpoint;

  /** What a check does on its connection. */
  interface Exchange {
    CheckResult on(Socket socket) throws IOException;
  }

  Dialer(Endpoint given, InetAddress bind) {
    boolean own = given.host().equals(Endpoint.BIND);
    endpoint = own ? new Endpoint(new ServiceIp(bind).text(), given.port()) : given;
    List<String> hosts = isLoopback() ? List.of("127.0.0.1", "::1") : List.of(endpoint.host());
    addresses = hosts.stream().map(host -> ServiceIp.of(host).address()).toList();
  }

  /** Returns the endpoint, with the node's address in the place of {@code bind}. */
  Endpoint endpoint() {
    return endpoint;
  }

  /** Returns the addresses of the endpoint, in the order in which a check tries them. */
  List<InetAddress> addresses() {
    return addresses;
  }

  private boolean isLoopback() {
    return endpoint.host().equals(Endpoint.LOOPBACK);
  }

  /** Runs {@code exchange} on the first address that does not refuse the connection. */
  CheckResult call(Duration timeout, Exchange exchange) {
    for (int i = 0; i < addresses.size(); i++) {
      var address = new InetSocketAddress(addresses.get(i), endpoint.port());
      CheckResult result = attempt(address, /* fallback= */ i > 0, timeout, exchange);
      if (result != null) {
        return result;
      }
    }
    return CheckResult.down(
        isLoopback()
            ? "connection refused on 127.0.0.1 and ::1; if the server listens only on another"
                + " address, name that address, or bind:"
                + endpoint.port()
                + " for the node's own"
            : "connection refused");
  }

  /** Returns null if nothing listens at the address. */
  private static @Nullable CheckResult attempt(
      InetSocketAddress address, boolean fallback, Duration timeout, Exchange exchange) {
    Socket socket = new Socket(Proxy.NO_PROXY);
    Deadline deadline = new Deadline(socket, timeout);
    boolean connected = false;
    try (socket;
        deadline) {
      socket.connect(address);
      // TCP connects a socket to itself if the kernel picks the free target port as the source.
      if (address.equals(socket.getLocalSocketAddress())) {
        socket.setSoLinger(true, 0);
        return null;
      }
      connected = true;
      return exchange.on(socket);
    } catch (IOException e) {
      if (deadline.hasExpired()) {
        String missing = connected ? "no reply" : "no connection";
        return CheckResult.failed(missing + " within " + timeout.toMillis() + " ms");
      }
      // A host without IPv6 has no ::1.
      boolean refused = !connected && (fallback || e instanceof ConnectException);
      return refused ? null : CheckResult.failed(describe(e));
    }
  }

  /** The text of a TLS error may quote the check's {@code host}, or what the server sent. */
  static PrivateText describe(IOException e) {
    return e instanceof SSLException
        ? new PrivateText("TLS has failed", "TLS: " + message(e))
        : PrivateText.plain(message(e));
  }

  /** Returns the message of {@code e} as one short line. */
  static String message(Exception e) {
    String text = Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName());
    return text.substring(0, Math.min(text.length(), ERROR_MAX)).replaceAll("\\p{C}", " ");
  }
}
