package dev.starling.speaker.apps.health;

import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the status code of an HTTP/1 reply. */
final class HttpStatusLine {
  /** The most bytes that are read, with the interim replies. */
  static final int BYTES_MAX = 16_384;

  private static final Pattern FORM = Pattern.compile("(?s)HTTP/1\\.\\d ([1-5]\\d\\d)( .*)?");

  private final InputStream in;
  private int left = BYTES_MAX;

  private HttpStatusLine(InputStream in) {
    this.in = in;
  }

  /** Returns the code of the first reply that is no interim one (1xx). */
  static int read(InputStream in) throws IOException {
    HttpStatusLine reader = new HttpStatusLine(in);
    while (true) {
      Matcher status = FORM.matcher(reader.line());
      if (!status.matches()) {
        throw new IOException("the reply is not HTTP/1; check the port, and http or https");
      }
      int code = Integer.parseInt(status.group(1));
      if (code >= 200) {
        return code;
      }
      String header;
      do {
        header = reader.line();
      } while (!header.isEmpty());
    }
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (; left > 0; left--) {
      int next = in.read();
      if (next < 0 && line.isEmpty()) {
        throw new IOException("the server closed the connection without a reply");
      }
      if (next < 0 || next == '\n') {
        left--;
        return line.toString().stripTrailing();
      }
      line.append((char) next);
    }
    throw new IOException("the reply has no status in its first " + BYTES_MAX + " bytes");
  }
}
