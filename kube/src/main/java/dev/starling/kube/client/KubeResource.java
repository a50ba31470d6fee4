package dev.starling.kube.client;

import dev.starling.kube.client.json.ObjectReader;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * An API resource to list and watch: its path, its selectors and the reader of its objects. It
 * builds the URLs of the list, of its pages and of the watch. These must have the same selectors,
 * or a watch would deliver other objects than the list before it.
 *
 * @param name the resource name, as in RBAC rules
 * @param path the path of the collection
 * @param query the URL-encoded selectors, without {@code ?}; may be empty
 * @param single the name of the one object to get instead of listing, or null
 * @param optional whether a 404, as for a missing CRD, counts as an empty collection
 */
public record KubeResource<T>(
    String name,
    String path,
    String query,
    @Nullable String single,
    boolean optional,
    ObjectReader<T> reader) {
  private static final int PAGE = 500;

  /** Selects all objects of a collection. */
  public static <T> KubeResource<T> all(String name, String path, ObjectReader<T> reader) {
    return new KubeResource<>(name, path, "", null, false, reader);
  }

  /** Selects the objects that match a label selector. */
  public static <T> KubeResource<T> labelled(
      String name, String path, String selector, ObjectReader<T> reader) {
    String query = selector.isEmpty() ? "" : "labelSelector=" + encode(selector);
    return new KubeResource<>(name, path, query, null, false, reader);
  }

  /** Selects all objects of a resource whose CRD may be missing. */
  public static <T> KubeResource<T> optional(String name, String path, ObjectReader<T> reader) {
    return new KubeResource<>(name, path, "", null, true, reader);
  }

  /** Selects one object. RBAC's {@code resourceNames} allow a watch only with this selector. */
  public static <T> KubeResource<T> one(
      String name, String path, String object, ObjectReader<T> reader) {
    String query = "fieldSelector=" + encode("metadata.name=" + object);
    return new KubeResource<>(name, path, query, object, false, reader);
  }

  public String objectPath(String object) {
    return path + "/" + encode(object);
  }

  /** Returns the path of a list; {@code next} is the continue token, or empty. */
  public String listPath(String next) {
    String from = next.isEmpty() ? "" : "&continue=" + encode(next);
    return path + "?" + prefix() + "limit=" + PAGE + from;
  }

  /** Returns the path of a one-item list, to learn the server's current resource version. */
  public String probePath() {
    return path + "?" + prefix() + "limit=1";
  }

  /**
   * The address of a watch of what comes after {@code version}.
   *
   * <p>The version of a single object may be older than the server's history, so its watch starts
   * with the server's cached state. That must not be combined with bookmarks: the WatchList feature
   * makes it a streaming list, which fails with 500 if etcd is older than 3.4.31 or 3.5.13.
   */
  public String watchPath(String version, long seconds) {
    String bookmarks = single == null ? "&allowWatchBookmarks=true" : "";
    String from = "&resourceVersion=" + (single == null ? encode(version) : "0");
    return path + "?" + prefix() + "watch=true" + bookmarks + "&timeoutSeconds=" + seconds + from;
  }

  private String prefix() {
    return query.isEmpty() ? "" : query + "&";
  }

  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
