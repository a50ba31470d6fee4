package dev.starling.speaker.apps.health;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import javax.net.ssl.SSLSocket;

/** Reads each request's head, and answers it with given bytes. */
final class ScriptedServer implements AutoCloseable {
  static final Reply OK = out -> out.write("HTTP/1.1 200 OK\r\n\r\n".getBytes(ISO_8859_1));

  private final ServerSocket socket;
  private volatile String request = "";
  private volatile String client = "";

  interface Reply {
    void write(OutputStream out) throws IOException;
  }

  ScriptedServer(ServerSocket socket, Reply reply) {
    this.socket = socket;
    Thread.ofPlatform().daemon().start(() -> serve(reply));
  }

  ServerSocket socket() {
    return socket;
  }

  String request() {
    return request;
  }

  /** Returns the subject of the last client certificate. */
  String client() {
    return client;
  }

  private void serve(Reply reply) {
    while (!socket.isClosed()) {
      try (Socket accepted = socket.accept()) {
        var in = new BufferedReader(new InputStreamReader(accepted.getInputStream(), ISO_8859_1));
        StringBuilder head = new StringBuilder();
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
          head.append(line).append('\n');
        }
        request = head.toString();
        if (accepted instanceof SSLSocket secure && secure.getNeedClientAuth()) {
          client = secure.getSession().getPeerPrincipal().getName();
        }
        reply.write(accepted.getOutputStream());
      } catch (IOException _) {
        // The client's result shows it.
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
