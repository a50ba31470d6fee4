package dev.starling.speaker.kube;

import java.io.IOException;

/** A request was aborted, because its connection no longer answers. */
final class DeadConnectionException extends IOException {
  DeadConnectionException(String why) {
    super(why);
  }
}
