package dev.starling.chaos.nodes;

import dev.starling.chaos.netns.Namespace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Fetches single pages from the HTTP port of the speaker in a namespace. */
public final class Pages {
  private static final int HTTP_PORT = 7473;
  private static final int HTTP_LIMIT_MILLIS = 3_000;
  private static final int PAGE_LIMIT_BYTES = 1 << 20;

  private Pages() {}

  /** The body of a page; empty if the speaker does not answer. */
  public static String get(Namespace namespace, String path) {
    return namespace.call(
        () -> {
          try (Socket socket = new Socket()) {
            socket.setSoTimeout(HTTP_LIMIT_MILLIS);
            socket.connect(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), HTTP_PORT),
                HTTP_LIMIT_MILLIS);
            String request = "GET " + path + " HTTP/1.0\r\nHost: localhost\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            byte[] bytes = socket.getInputStream().readNBytes(PAGE_LIMIT_BYTES);
            String answer = new String(bytes, StandardCharsets.UTF_8);
            return answer.substring(Math.max(0, answer.indexOf("\r\n\r\n"))).strip();
          } catch (IOException _) {
            return "";
          }
        });
  }
}
