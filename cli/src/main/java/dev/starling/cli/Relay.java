package dev.starling.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.starling.cli.client.SpeakerClient;
import dev.starling.status.answer.Answer;
import dev.starling.status.answer.UsualLine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Lets the speaker answer a {@link UsualLine}, which spares the parsers of options, settings and
 * JSON. On a host {@code bin/starling} does the same without a JVM, but the image has no shell.
 */
public final class Relay {
  private static final int WAIT_MILLIS = 2_000;
  private static final int RESPONSE_MAX = 8_192;

  private Relay() {}

  /** Prints the speaker's answer and returns its exit code. If empty, the full client must run. */
  public static OptionalInt run(List<String> words, Console console) {
    UsualLine line = UsualLine.parse(words);
    Answer answer = line == null ? null : ask(line, words);
    if (answer == null) {
      return OptionalInt.empty();
    }
    int code = console.print(answer);
    return console.out().checkError() ? OptionalInt.empty() : OptionalInt.of(code);
  }

  private static @Nullable Answer ask(UsualLine line, List<String> words) {
    String address = line.address();
    String settings = "";
    if (address.isEmpty()) {
      address = StatusAddresses.DEFAULT;
      Path file =
          line.config().isEmpty()
              ? DefaultFile.STANDARD.orStaticPod().path()
              : Path.of(line.config());
      if (Files.isReadable(file)) {
        settings = file.toString();
      } else if (!line.config().isEmpty()) {
        return null;
      }
    }
    String request =
        "GET %s?line=%s&settings=%s HTTP/1.0\r\n\r\n"
            .formatted(Answer.ROUTE, SpeakerClient.encoded(String.join(" ", words)), settings);
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      URI uri = new URI("http://" + address + "/");
      socket.connect(new InetSocketAddress(uri.getHost(), uri.getPort()), WAIT_MILLIS);
      socket.setSoTimeout(WAIT_MILLIS);
      socket.getOutputStream().write(request.getBytes(ISO_8859_1));
      return Answer.in(new String(socket.getInputStream().readNBytes(RESPONSE_MAX), ISO_8859_1));
    } catch (IOException | URISyntaxException | IllegalArgumentException _) {
      // The full client names the cause.
      return null;
    }
  }
}
