package dev.starling.chaos.hosts;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Requests a page from the HAProxy guide's IP. */
final class WebClient {
  private static final Pattern SERVED =
      Pattern.compile("(?s)HTTP/1.. 200 .*x-proxy: (\\w+).*the end");
  private static final int LIMIT_MILLIS = 8_000;

  private WebClient() {}

  /** Returns the name of the proxy that has served a request, or else what has happened. */
  static String get() {
    return get("192.0.2.100");
  }

  static String get(String ip) {
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(InetAddress.ofLiteral(ip), 80), LIMIT_MILLIS);
      socket.setSoTimeout(LIMIT_MILLIS);
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      String reply = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      Matcher served = SERVED.matcher(reply);
      return served.matches() ? served.group(1) : Instant.now() + " " + reply;
    } catch (IOException e) {
      return Instant.now() + " " + e;
    }
  }
}
