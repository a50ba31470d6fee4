package dev.starling.kube.client;

import java.io.IOException;

/** A request was aborted because its connection was unresponsive, replaced or closed. */
public final class DeadConnectionException extends IOException {
  DeadConnectionException(String why) {
    super(why);
  }
}
