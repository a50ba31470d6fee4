package dev.starling.kube.client;

import java.io.IOException;

/**
 * The server has sent nothing within the idle timeout. For a watch that is no failure, because a
 * quiet cluster sends nothing either. By this type the {@code Reflector} resumes the watch at once,
 * without a backoff or an error in the status.
 */
public final class SilentException extends IOException {
  SilentException(long millis) {
    super("received no data for " + millis + " ms");
  }
}
