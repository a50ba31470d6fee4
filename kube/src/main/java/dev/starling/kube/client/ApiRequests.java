package dev.starling.kube.client;

import dev.starling.core.json.JsonFaults;
import dev.starling.kube.client.json.ApiObject;
import dev.starling.kube.client.json.ObjectList;
import dev.starling.kube.client.json.ObjectReader;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;

/**
 * Sends single requests, as opposed to watches: a get, the pages of a list, or a write. All who
 * need one use this class, so that none of them handles the HTTP client or a JSON parser.
 *
 * <p>Each call has a time limit and is sent once. A malformed response becomes an {@code
 * IOException}, like a network failure. Jackson's own exceptions are unchecked, and would otherwise
 * pass the callers' retry loops and end their threads.
 */
public final class ApiRequests implements ApiCalls {
  private final ApiConnection api;
  private final KubeTimes times;

  /** Receives the parts of a list, and throws to abandon the list. */
  @FunctionalInterface
  public interface Receiver<T> {
    void accept(T part) throws IOException;
  }

  public ApiRequests(ApiConnection api, KubeTimes times) {
    this.api = api;
    this.times = times;
  }

  @Override
  public ApiReply send(ApiRequest request) throws IOException {
    ChunkStream stream = new ChunkStream(times.answer());
    HttpResponse<AsyncBody> response =
        api.send(http(request), times.answer(), stream, ApiClient.Purpose.CALL);
    @Nullable String retryAfter = response.header(ApiConnection.RETRY_AFTER);
    return new ApiReply(response.code(), retryAfter == null ? "" : retryAfter, text(stream));
  }

  /**
   * Sends a request once, and returns the body of its answer, of any size. The caller closes it.
   *
   * @param millis the time limit for the whole answer, once a connection stands
   * @throws ApiRefusedException if the status of the answer is not 2xx
   */
  public InputStream open(ApiRequest request, long millis) throws IOException {
    if (request.method().equals("GET")) {
      return api.get(request.path(), millis, millis);
    }
    ChunkStream stream = new ChunkStream(millis, millis);
    HttpResponse<AsyncBody> response =
        api.send(http(request), millis, stream, ApiClient.Purpose.CALL);
    if (response.isSuccessful()) {
      return stream;
    }
    try (stream) {
      throw new ApiRefusedException(api.refusal(response, stream));
    }
  }

  /** Sends a request like {@link #open}, and discards the answer. */
  public void perform(ApiRequest request, long millis) throws IOException {
    try (InputStream in = open(request, millis)) {
      in.transferTo(OutputStream.nullOutputStream());
    }
  }

  /** Sends a request like {@link #open}, and reads the one object of the answer. */
  public <T> ApiObject<T> object(ApiRequest request, ObjectReader<T> reader, long millis)
      throws IOException {
    try (InputStream in = open(request, millis);
        JsonParser json = api.json().createParser(ObjectReadContext.empty(), in)) {
      json.nextToken();
      ApiObject<T> object = reader.read(json);
      if (object == null || json.nextToken() != null) {
        throw new IOException("the response is not a Kubernetes object");
      }
      return object;
    } catch (JacksonException e) {
      throw JsonFaults.checked(e);
    }
  }

  /** Reads one page of a list. */
  public <T> ObjectList<T> page(String path, ObjectReader<T> reader, long millis)
      throws IOException {
    try (InputStream in = api.get(path, millis, millis);
        JsonParser json = api.json().createParser(ObjectReadContext.empty(), in)) {
      return ObjectList.read(json, reader);
    } catch (JacksonException e) {
      throw JsonFaults.checked(e);
    }
  }

  /**
   * Reads a list page by page, and returns its version.
   *
   * @param millis the time limit for each page
   * @throws IOException also if the list has more than {@code pagesMax} pages
   */
  public <T> String list(
      KubeResource<T> resource,
      ObjectReader<T> reader,
      long millis,
      int pagesMax,
      Receiver<List<ApiObject<T>>> pages)
      throws IOException {
    String next = "";
    for (int read = 0; read < pagesMax; read++) {
      ObjectList<T> page = page(resource.listPath(next), reader, millis);
      pages.accept(page.objects());
      next = page.next();
      if (next.isEmpty()) {
        return page.version();
      }
    }
    throw new IOException("a list of more than " + pagesMax + " pages");
  }

  public static ApiRequest get(String path) {
    return new ApiRequest("GET", path, "", "");
  }

  private HttpRequest.Builder http(ApiRequest request) {
    return api.http()
        .newHttpRequestBuilder()
        .uri(api.uri(request.path()))
        .header("Accept", "application/json")
        .method(request.method(), request.contentType(), request.body());
  }

  /** Returns an empty string if the body is truncated: the status code still gives the result. */
  private static String text(InputStream stream) {
    try (stream) {
      return new String(stream.readNBytes(ApiReply.BODY_BYTES_MAX), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "";
    }
  }
}
