package dev.starling.status.control;

import dev.starling.status.json.Json;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;

/** Sends a request to a speaker's control socket. */
public final class ControlClient {
  private static final int MAX_REPLY_BYTES = 4 * 1024 * 1024;
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private ControlClient() {}

  public static ControlReply send(Path socket, ControlRequest request) throws IOException {
    return send(socket, new ControlRequest.Call(request, ""));
  }

  public static ControlReply send(Path socket, ControlRequest.Call request) throws IOException {
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      // A blocking connect would wait without limit for a frozen speaker whose backlog is full.
      channel.configureBlocking(false);
      if (!channel.connect(UnixDomainSocketAddress.of(socket)) && !channel.finishConnect()) {
        throw new IOException("the speaker accepts no connection");
      }
      Lines.write(channel, request.bytes(), LIMIT);
      return Json.read(Lines.read(channel, MAX_REPLY_BYTES, LIMIT), ControlReply.class);
    }
  }
}
