package dev.starling.kube.client;

import java.io.IOException;

/** The server sent nothing within the idle timeout. */
public final class SilentException extends IOException {
  SilentException(long millis) {
    super("received no data for " + millis + " ms");
  }
}
