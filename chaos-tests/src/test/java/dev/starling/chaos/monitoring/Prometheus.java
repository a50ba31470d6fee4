package dev.starling.chaos.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.chaos.Needs;
import dev.starling.chaos.netns.LabException;
import dev.starling.chaos.netns.Namespace;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A client of the Prometheus server on the loopback of a namespace. */
record Prometheus(Namespace namespace) {
  static final String ADDRESS = "127.0.0.1:9090";

  private static final int LIMIT_MILLIS = 30_000;
  private static final ObjectMapper JSON = new ObjectMapper();

  /** A series of a result. It has only finite values, and at least one. */
  record Series(Map<String, String> labels, List<Double> values) {
    double last() {
      return values.getLast();
    }

    double sum() {
      return values.stream().mapToDouble(Double::doubleValue).sum();
    }
  }

  /** Returns the path of {@code prometheus} or {@code promtool}, and fetches it if need be. */
  static String program(String name) {
    return Needs.install("chaos-tests/prometheus", name);
  }

  boolean isReady() {
    try {
      return !now("up").isEmpty();
    } catch (LabException | UncheckedIOException e) {
      return false;
    }
  }

  List<Series> now(String query) {
    return series(get("query?query=" + encode(query)));
  }

  /** Evaluates a query from {@code start} in Unix time until now. */
  List<Series> since(long start, int stepSeconds, String query) {
    long end = System.currentTimeMillis() / 1000;
    String range = "&start=" + start + "&end=" + end + "&step=" + stepSeconds;
    return series(get("query_range?query=" + encode(query) + range));
  }

  /** Answers as Grafana's {@code label_values(selector, label)} does. */
  List<String> labelValues(String selector, String label) {
    List<String> values = new ArrayList<>();
    get("label/" + label + "/values?match%5B%5D=" + encode(selector))
        .forEach(value -> values.add(value.asString()));
    return values;
  }

  private static List<Series> series(JsonNode data) {
    List<Series> found = new ArrayList<>();
    for (JsonNode result : data.path("result")) {
      Map<String, String> labels = new TreeMap<>();
      result
          .path("metric")
          .properties()
          .forEach(label -> labels.put(label.getKey(), label.getValue().asString()));
      List<Double> values = new ArrayList<>();
      Iterable<JsonNode> points =
          result.has("value") ? List.of(result.path("value")) : result.path("values");
      for (JsonNode point : points) {
        String value = point.path(1).asString();
        if (!value.equals("NaN") && !value.endsWith("Inf")) {
          values.add(Double.valueOf(value));
        }
      }
      if (!values.isEmpty()) {
        found.add(new Series(labels, values));
      }
    }
    return found;
  }

  private JsonNode get(String request) {
    JsonNode answer = namespace.call(() -> read(request));
    if (!answer.path("status").asString().equals("success")) {
      throw new LabException(answer + " for " + request);
    }
    return answer.path("data");
  }

  private static JsonNode read(String request) throws IOException {
    URI uri = URI.create("http://" + ADDRESS + "/api/v1/" + request);
    var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout(LIMIT_MILLIS);
    connection.setReadTimeout(LIMIT_MILLIS);
    try (InputStream body =
        connection.getResponseCode() == HttpURLConnection.HTTP_OK
            ? connection.getInputStream()
            : connection.getErrorStream()) {
      return JSON.readTree(body);
    } catch (JacksonException e) {
      throw new IOException("the answer is not JSON", e);
    } finally {
      connection.disconnect();
    }
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, UTF_8);
  }
}
