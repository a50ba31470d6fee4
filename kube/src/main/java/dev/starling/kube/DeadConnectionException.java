package dev.starling.kube;

import java.io.IOException;

/** A request was aborted because its connection was unresponsive, replaced or closed. */
final class DeadConnectionException extends IOException {
  DeadConnectionException(String why) {
    super(why);
  }
}
