package dev.starling.cli.kubectl;

import dev.starling.cli.Failure;
import dev.starling.cli.child.Child;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One {@code kubectl port-forward} from the loopback address to a speaker's HTTP port. */
final class PortForward implements SpeakerRace.Attempt {
  private static final Pattern LISTENING =
      Pattern.compile("Forwarding from 127\\.0\\.0\\.1:(\\d{1,5}) ");
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration LAST_WORDS = Duration.ofMillis(300);
  private static final int PROBE_MILLIS = 3_000;
  private static final int PROBE_BYTES = 65_536;

  private final DaemonSetPod pod;
  private final Child child;
  private volatile int port;

  /** With {@code localPort} 0, kubectl chooses a free port. */
  PortForward(Kubectl kubectl, DaemonSetPod pod, int localPort) {
    this.pod = pod;
    child =
        kubectl.start(
            List.of(
                "port-forward",
                "--namespace=" + pod.namespace(),
                "--address=127.0.0.1",
                "pod/" + pod.name(),
                (localPort == 0 ? "" : String.valueOf(localPort)) + ":" + pod.port()));
  }

  @Override
  public DaemonSetPod pod() {
    return pod;
  }

  int port() {
    return port;
  }

  @Override
  public void awaitAnswer() {
    long deadline = System.nanoTime() + SpeakerRace.ATTEMPT_LIMIT.toNanos();
    Matcher listening = LISTENING.matcher("");
    while (!listening.reset(child.output()).find()) {
      if (child.awaitEnd(POLL) || System.nanoTime() - deadline > 0) {
        throw failure("kubectl port-forward timed out");
      }
    }
    port = Integer.parseInt(listening.group(1));
    // kubectl listens before it has connected to the speaker's port.
    if (!answers()) {
      throw failure("no answer on 127.0.0.1:" + pod.port() + " of the node");
    }
  }

  /** Whether the speaker answers at all. An unhealthy one counts: it can say what is wrong. */
  boolean answers() {
    try {
      URI uri = URI.create("http://127.0.0.1:" + port + "/healthz");
      HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      http.setConnectTimeout(PROBE_MILLIS);
      http.setReadTimeout(PROBE_MILLIS);
      http.setInstanceFollowRedirects(false);
      int code = http.getResponseCode();
      // Unread data would reset the connection, and some versions of kubectl exit on that.
      try (InputStream in =
          code < HttpURLConnection.HTTP_BAD_REQUEST
              ? http.getInputStream()
              : http.getErrorStream()) {
        if (in != null) {
          in.readNBytes(PROBE_BYTES);
        }
      }
      return code > 0;
    } catch (IOException _) {
      return false;
    }
  }

  /** Returns whether kubectl has ended within the limit. */
  boolean awaitEnd(Duration limit) {
    return child.awaitEnd(limit);
  }

  @Override
  public void close() {
    child.close();
  }

  private RuntimeException failure(String whileRunning) {
    return child.awaitEnd(LAST_WORDS)
        ? Kubectl.failure(child, "get pods and " + pod.right("portforward"))
        : new Failure(whileRunning);
  }
}
