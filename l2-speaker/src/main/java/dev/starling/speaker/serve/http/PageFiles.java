package dev.starling.speaker.serve.http;

import com.sun.net.httpserver.Headers;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The status page's static files, from the folder {@code page} beside this class. */
final class PageFiles {
  /** Allows the page's own files and requests, and forbids turning text into markup. */
  static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
          + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'; trusted-types 'none'";

  private static final Pattern ASSET = Pattern.compile("/page/[a-z-]{1,32}\\.(js|css|svg)");

  private PageFiles() {}

  /** Returns the file that a request asks for; null if it asks for something else. */
  static @Nullable HttpReply find(String path, Headers request) throws IOException {
    if (path.equals("/")) {
      List<String> accepted = request.getOrDefault("Accept", List.of());
      boolean wantsHtml = accepted.stream().anyMatch(types -> types.contains("text/html"));
      // Java's HttpURLConnection lists text/html by default in some releases.
      boolean java = String.valueOf(request.getFirst("User-Agent")).startsWith("Java/");
      return wantsHtml && !java ? read("page/index.html", "text/html") : null;
    }
    return ASSET.matcher(path).matches() ? read(path.substring(1), typeOf(path)) : null;
  }

  private static String typeOf(String path) {
    if (path.endsWith(".js")) {
      return "text/javascript";
    }
    return path.endsWith(".css") ? "text/css" : "image/svg+xml";
  }

  private static @Nullable HttpReply read(String resource, String type) throws IOException {
    try (InputStream in = PageFiles.class.getResourceAsStream(resource)) {
      return in == null ? null : HttpReply.of(200, type + "; charset=utf-8", in.readAllBytes());
    }
  }
}
