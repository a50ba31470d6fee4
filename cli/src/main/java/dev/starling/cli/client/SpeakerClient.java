package dev.starling.cli.client;

import dev.starling.cli.Failure;
import dev.starling.cli.status.Table;
import dev.starling.status.json.Json;
import dev.starling.status.node.HttpHeaders;
import dev.starling.status.node.NodeStatus;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the HTTP routes of a running speaker. Every failure is a {@link Failure} with a remedy. */
public final class SpeakerClient {
  private static final int CONNECT_MILLIS = 3_000;

  /** A speaker that has just started on a busy host needs seconds for its first reply. */
  private static final int REPLY_SECONDS = 15;

  /** A speaker waits 0.5 s for its event loop in each request. */
  private static final int STALE_RETRIES = 5;

  private static final int CAUSE_BYTES = 4_096;

  /** The status of 20,000 IPs of 250 nodes each fits. */
  private static final int MAX_BYTES = 512 * 1024 * 1024;

  private final List<String> addresses;
  private final Consumer<String> warning;
  private String address;
  private boolean absent;

  private record ErrorBody(String error) {}

  /** The speaker has refused the query; the message says why. */
  public static final class Refused extends RuntimeException {
    private Refused(String message) {
      super(message);
    }
  }

  /** Nothing listens at any of the addresses. */
  public static final class Absent extends Failure {
    private Absent(String address) {
      super("no speaker at " + address + "; start one, or give --address HOST:PORT");
    }
  }

  /**
   * Creates a client of the first speaker that listens.
   *
   * @param addresses each as HOST:PORT
   * @param warning hears when that is not the first
   */
  public SpeakerClient(List<String> addresses, Consumer<String> warning) {
    this.addresses = List.copyOf(addresses);
    this.warning = warning;
    address = addresses.getFirst();
  }

  /** Returns a value as it may stand in a query. */
  public static String encoded(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }

  /** Returns the address that answered last. */
  public String address() {
    return address;
  }

  /** Whether a request has failed because nothing listens at any of the addresses. */
  public boolean isAbsent() {
    return absent;
  }

  /** Returns the body of a route such as {@code /api/ips?limit=5}. */
  public byte[] get(String route) {
    byte[] body = getIfServed(route);
    if (body == null) {
      String path = route.split("\\?", 2)[0];
      throw new Failure(
          path.startsWith("/api/")
              ? address + " has no " + path + "; upgrade that speaker, or ask another one"
              : address + " answers 404; is it a speaker's HTTP port?");
    }
    return body;
  }

  /** Returns the body of a route as a record. */
  public <T extends Record> T get(String route, Class<T> type) {
    return read(get(route), type);
  }

  /**
   * Returns the speaker's status. It asks a late speaker again, so the status is stale only if that
   * does not help. Another server's JSON is a failure.
   */
  public RecordWithJson<NodeStatus> status() {
    RecordWithJson<NodeStatus> status = parse(get("/status"), NodeStatus.class);
    for (int i = 0; i < STALE_RETRIES && status.value().staleMillis() != null; i++) {
      status = parse(get("/status"), NodeStatus.class);
    }
    if (status.value().node().isEmpty()) {
      throw noSpeaker();
    }
    return status;
  }

  /** Like {@link #get}, but returns null where the speaker is too old to have the route. */
  public byte @Nullable [] getIfServed(String route) {
    for (String next : addresses) {
      try {
        byte[] body = fetch(next, route);
        if (!next.equals(address) && !next.equals(addresses.getFirst())) {
          warning.accept("no speaker at " + addresses.getFirst() + "; this is the one at " + next);
        }
        address = next;
        return body;
      } catch (ConnectException _) {
        // The next address may have a speaker.
      } catch (IOException e) {
        throw new Failure(next + ": " + e.getMessage() + "; is a speaker running there?");
      }
    }
    absent = true;
    throw new Absent(addresses.getFirst());
  }

  /** Reads a body that {@link #get} has returned. */
  public <T extends Record> T read(byte[] body, Class<T> type) {
    return parse(body, type).value();
  }

  /** Like {@link #read}, and keeps the JSON. */
  public <T extends Record> RecordWithJson<T> parse(byte[] body, Class<T> type) {
    try {
      return RecordWithJson.of(Json.parse(body), type);
    } catch (IOException _) {
      throw noSpeaker();
    }
  }

  private Failure noSpeaker() {
    return new Failure(
        address + " answers, but is not a speaker; give http.address and http.port of one");
  }

  private static byte @Nullable [] fetch(String address, String route) throws IOException {
    URI uri = URI.create("http://" + address + route);
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout(CONNECT_MILLIS);
    connection.setReadTimeout(REPLY_SECONDS * 1_000);
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty("Accept", "application/json");
    int code = connection.getResponseCode();
    if (code == HttpURLConnection.HTTP_OK) {
      try (InputStream in = connection.getInputStream()) {
        return in.readNBytes(MAX_BYTES);
      }
    }
    if (code == HttpURLConnection.HTTP_NOT_FOUND) {
      return null;
    }
    try (InputStream in = connection.getErrorStream()) {
      boolean waiting = connection.getHeaderField(HttpHeaders.WAITING) != null;
      throw refusal(address, code, waiting, in == null ? new byte[0] : in.readNBytes(CAUSE_BYTES));
    }
  }

  private static RuntimeException refusal(String address, int code, boolean waiting, byte[] body)
      throws IOException {
    String text = new String(body, StandardCharsets.UTF_8).strip().replaceAll("\\p{Cntrl}", " ");
    // A speaker without a key has no state yet, and answers with the cause.
    if (waiting) {
      return new Failure("the speaker is " + text);
    }
    if (text.startsWith("{\"error\":")) {
      String error = Table.shown(Json.read(body, ErrorBody.class).error());
      return code == HttpURLConnection.HTTP_BAD_REQUEST ? new Refused(error) : new Failure(error);
    }
    return new Failure(address + " answers " + code + "; is it a speaker's HTTP port?");
  }
}
